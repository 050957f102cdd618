// exports.mjs FOLDER MODULE...: writes into the folder what the host must export to these modules, for its linker.
//
// Emscripten would find that out if it were given the modules. But the host would then take from them what it defines weakly
// itself, such as the address of a message type, and could not start without them.
import {readFileSync, writeFileSync} from 'node:fs';
import path from 'node:path';

// The loader gives these to each module.
const OF_LOADER = /^(memory|__indirect_function_table|__memory_base|__table_base|__stack_pointer)$/;

const [folder, ...files] = process.argv.slice(2);
const modules = files.map(file => new WebAssembly.Module(readFileSync(file)));
const defined = new Set(modules.flatMap(module => WebAssembly.Module.exports(module).map(({name}) => name)));
const imported = new Set(modules.flatMap(module => WebAssembly.Module.imports(module).map(({name}) => name)));
const wanted = [...imported].filter(name => !OF_LOADER.test(name)).sort();

// The link fails if the host lacks one of these.
const required = ['free', ...wanted.filter(name => !defined.has(name))];
writeFileSync(path.join(folder, 'required.txt'), required.map(name => `_${name}\n`).join(''));
writeFileSync(path.join(folder, 'shared.txt'), wanted.filter(name => defined.has(name)).map(name => `--export-if-defined=${name}\n`).join(''));
