<script setup>
// A run that one can click on: a page of `simulate export --to html --embed` in a frame as high as it needs.
import {useData, withBase} from 'vitepress';
import {computed, onMounted, ref} from 'vue';

const props = defineProps({src: String, command: String, live: String});
const {isDark} = useData();
const address = computed(() => withBase(props.src) + (isDark.value ? '#dark' : ''));
const frame = ref(null);
const height = ref(360);

function fit() {
  const page = frame.value?.contentDocument;
  if (page?.getElementById('plot')) height.value = Math.min(page.querySelector('main').scrollHeight + 4, 760);
}
onMounted(fit); // the frame may have been there first
</script>

<template>
  <figure class="run">
    <iframe :src="address" :style="{height: height + 'px'}" title="A run: click an event to see what led to it" ref="frame" @load="fit"></iframe>
    <figcaption>
      Click an event to see what led to it.
      <template v-if="live"><a :href="withBase(live)" target="_blank">Look at this run live</a>, and fork it. </template>In the viewer: <code>{{ command }}</code>
    </figcaption>
  </figure>
</template>
