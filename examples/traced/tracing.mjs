// OpenTelemetry's SDK with its HTTP instrumentation. Spans go to a file, in the form of the Collector's `file` exporter with
// `format: proto`: each batch is an ExportTraceServiceRequest after its length.
import {appendFileSync, writeFileSync} from 'node:fs';
import {createRequire} from 'node:module';

// The instrumentation hooks require(), not import.
const load = createRequire(import.meta.url);
const {context, propagation} = load('@opentelemetry/api');
const {AsyncLocalStorageContextManager} = load('@opentelemetry/context-async-hooks');
const {W3CTraceContextPropagator} = load('@opentelemetry/core');
const {HttpInstrumentation} = load('@opentelemetry/instrumentation-http');
const {ProtobufTraceSerializer} = load('@opentelemetry/otlp-transformer');
const {resourceFromAttributes} = load('@opentelemetry/resources');
const {BatchSpanProcessor, TracerProvider} = load('@opentelemetry/sdk-trace');

/** Returns the instrumented module `http`, and a function that writes the last spans. */
export function trace(service, file) {
  writeFileSync(file, '');
  const exporter = {
    export(spans, done) {
      const message = ProtobufTraceSerializer.serializeRequest(spans);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(message.length);
      appendFileSync(file, Buffer.concat([length, message]));
      done({code: 0});
    },
    async shutdown() {},
  };
  const provider = new TracerProvider({
    resource: resourceFromAttributes({'service.name': service}),
    spanProcessors: [new BatchSpanProcessor({exporter, maxExportBatchSize: 64})],
  });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  new HttpInstrumentation().setTracerProvider(provider);
  return {http: load('node:http'), flush: () => provider.shutdown()};
}
