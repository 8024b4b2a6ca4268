using System.Runtime.CompilerServices;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>A stack buffer for as many requests as <see cref="RequestPrefetcher"/> takes at once.</summary>
[InlineArray(KeyPrefetch.KeysMax)]
public struct RequestPrefetchBuffer
{
    private RequestArguments _first;
}
