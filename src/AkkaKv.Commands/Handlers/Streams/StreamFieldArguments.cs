using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>The alternating fields and values of a request, from a given argument to the end.</summary>
internal readonly struct StreamFieldArguments(RequestArguments arguments, int first) : IStreamEntryFieldSource
{
    /// <inheritdoc/>
    public int Count => (arguments.Count - first) / 2;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Field(int index) => arguments[first + (index * 2)];

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Value(int index) => arguments[first + (index * 2) + 1];
}
