import {readFileSync} from 'node:fs';
import {defineConfig} from 'vitepress';

const facts = JSON.parse(readFileSync(new URL('./facts.json', import.meta.url), 'utf8'));

const page = (text, link) => ({text, link});
const group = (text, items, collapsed = true) => ({text, collapsed, items});
const by = (list, key) => [...new Set(list.map(key))].map(name => [name, list.filter(one => key(one) === name)]);
const title = word => word[0].toUpperCase() + word.slice(1);

/// The anchor of a heading, as GitHub makes it. The links of the pages expect this.
const slugify = heading => heading.trim().toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');

const sidebar = [
  group('Start', [
    page('Install', '/start/install'),
    page('Break Raft', '/start/break-raft'),
    page('Find and shrink a bug', '/start/find-and-shrink'),
    page('Your first protocol', '/start/first-protocol'),
    page('A node in any language', '/start/any-language'),
    page('Find a double charge', '/start/compose'),
    page('Leases and fencing', '/start/lease-and-fencing'),
    page('Scripts', '/start/scripts'),
  ], false),
  group('Labs', [page('All labs', '/labs/'), ...facts.labs.map(lab => page(`${lab.number}. ${lab.title}`, `/labs/${lab.name}`))], false),
  group('Teach', [
    page('A course of twelve weeks', '/labs/teaching'),
    page('Demonstrations', '/labs/demonstrations'),
    page('Exercises', '/labs/exercises'),
    page('The course project', '/labs/project'),
    page('Grade the labs', '/labs/grading'),
    page('GitHub Classroom', '/labs/classroom'),
    page('Write your own lab', '/labs/own-lab'),
  ]),
  group('Guides', [
    page('Read the story of a failure', '/guides/read-a-story'),
    page('Debug a seed', '/guides/debug-a-seed'),
    page('The viewer', '/guides/viewer'),
    page('Direct a run', '/guides/direct-a-run'),
    page('Direct a run by hand', '/guides/by-hand'),
    page('Captions and slides', '/guides/slides'),
    page('The playground', '/guides/playground'),
    page('Clients and histories', '/guides/clients-and-histories'),
    page('Roles and epochs', '/guides/roles-and-epochs'),
    page('Use it in CI', '/guides/use-in-ci'),
    page('Compare settings', '/guides/compare-settings'),
    page('Find bugs in a server', '/guides/find-bugs-in-a-server'),
    page('Check a real system', '/guides/check-a-real-system'),
    page('From a manifest to a fix', '/guides/from-a-manifest'),
    page('From a trace to an answer', '/guides/from-a-trace'),
    page('What does it cost?', '/guides/cost-and-latency'),
    page('Sweep or explore', '/guides/sweep-or-explore'),
    page('Sweep on several machines', '/guides/several-machines'),
    page('Test against liars', '/guides/twins'),
    page('Build an MPI or OpenMP project', '/guides/build-a-real-project'),
    page('Plant a mutant', '/guides/plant-a-mutant'),
    page('Test your own library', '/guides/own-library'),
  ]),
  group('Concepts', [
    page('Nodes', '/concepts/nodes'),
    page('Time and clocks', '/concepts/time-and-clocks'),
    page('Network', '/concepts/network'),
    page('Disks and crashes', '/concepts/disks-and-crashes'),
    page('Hosts and groups', '/concepts/hosts-and-groups'),
    page('Calls and scripts', '/concepts/calls-and-scripts'),
    page('Claims', '/concepts/claims'),
    page('Determinism', '/concepts/determinism'),
    page('Consistency', '/concepts/consistency'),
    page('The CAP theorem', '/concepts/cap'),
    page('Eight fallacies', '/concepts/fallacies'),
    page('Mutants', '/concepts/mutants'),
    page('What a green run means', '/concepts/what-a-green-run-means'),
  ]),
  group('Systems', [
    page('All systems', '/systems/'),
    page('CRDTs', '/systems/crdt'),
    ...by(facts.families, one => one.family).map(([family, all]) => group(title(family), all.map(one => page(one.name, `/systems/${one.name}`)))),
  ]),
  group('Museum of bugs', [
    page('All mutants', '/museum/'),
    ...by(facts.mutants, one => one.protocol).map(([protocol, all]) => group(protocol, all.map(one => page(one.name, `/museum/${one.name}`)))),
  ]),
  group('Reference', [
    group('Commands', ['index', 'run', 'sweep', 'mutants', 'soak', 'explore', 'replay', 'shrink', 'why', 'diff', 'drill', 'import', 'export', 'view', 'check', 'cc', 'mpirun', 'omp', 'maelstrom', 'test', 'images', 'lab', 'list', 'describe', 'validate',
                       'schema', 'completion'].map(name => page(name === 'index' ? 'All commands' : name, `/reference/commands/${name === 'index' ? '' : name}`))),
    page('Scenario file', '/reference/scenario-file'),
    page('Manifests', '/reference/manifests'),
    page('Faults', '/reference/faults'),
    page('Default nemesis', '/reference/default-nemesis'),
    page('Promises', '/reference/promises'),
    page('HTTP traffic', '/reference/traffic'),
    page('Variables and passwords', '/reference/variables'),
    page('Containers', '/reference/containers'),
    page('The round of plain faults', '/reference/round'),
    page('Other machines', '/reference/machines'),
    page('Assertions', '/reference/assertions'),
    page('Your own tests', '/reference/user-tests'),
    page('System calls', '/reference/system-calls'),
    group('Details of systems', ['cloud', 'container', 'kubernetes', 'maelstrom', 'mpi', 'openmp', 'service'].map(name => page(name, `/reference/details/${name}`))),
    page('Report', '/reference/report'),
    page('Histories', '/reference/history'),
    page('Bundle', '/reference/bundle'),
    page('Trace', '/reference/trace'),
    page('Exports', '/reference/exports'),
    page('C++ interface', '/reference/api'),
    page('Modules and libraries', '/reference/modules'),
    page('Limits', '/reference/limits'),
    page('Compatibility', '/reference/compatibility'),
    page('Glossary', '/reference/glossary'),
  ]),
  group('Project', [
    page('Architecture', '/project/architecture'),
    page('Testing', '/project/testing'),
    page('Test data', '/project/test-data'),
    page('Compared with other tools', '/project/compared-with'),
    group('Published figures', [
      page('Raft and Paxos', '/project/figures-consensus'),
      page('Replication', '/project/figures-replication'),
      page('Eventual consistency', '/project/figures-eventual'),
      page('Gossip', '/project/figures-gossip'),
      page('Services', '/project/figures-services'),
      page('Messaging', '/project/figures-messaging'),
    ]),
    page('Speed', '/project/figures-speed'),
    page('Work on Faultline', '/hacking'),
    page('Change log', '/project/changelog'),
  ]),
];

export default defineConfig({
  title: 'Faultline',
  description: 'A deterministic simulator of distributed systems',
  lang: 'en',
  srcExclude: ['public/**'], // the playground's lessons are its data, and no pages
  outDir: '../dist',
  cacheDir: '../cache',
  lastUpdated: false,
  markdown: {anchor: {slugify}, config: md => { md.options.html = true; }},
  themeConfig: {
    nav: [page('Learn', '/labs/'), page('Teach', '/labs/teaching'), page('Design', '/start/first-protocol'), page('Systems', '/systems/'),
          page('Museum', '/museum/'), page('Reference', '/reference/commands/'),
          // With a target, the router leaves the link to the browser.
          ...(facts.playground ? [{...page('Playground', '/playground/index.html'), target: '_self'}] : [])],
    sidebar,
    outline: [2, 3],
    search: {provider: 'local'},
    footer: {message: `Apache License 2.0${facts.commit ? `, commit ${facts.commit}` : ''}`},
  },
});
