using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>Reads, edits and creates Bloom filters in a database. A filter is defined entirely by its header, not by settings.</summary>
public static class BloomValueAccessor
{
    /// <summary>Bytes that <see cref="WriteNewHeader"/> writes.</summary>
    public const int NewHeaderLength = BloomScanDumpHeader.Length + BloomLayer.Length;

    /// <summary>Opens an entry's Bloom filter for reading. The entry may come from the database or a snapshot.</summary>
    public static BloomView ReadBloom(this KeyValueEntry entry) => new(entry.Block);

    /// <summary>Opens an entry's Bloom filter for editing.</summary>
    public static BloomEditor EditBloom(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>Writes the header of an empty Bloom filter. Call <see cref="Measure"/> to check that the filter is within the size limits.</summary>
    public static void WriteNewHeader(Span<byte> header, long capacity, double errorRate, int expansion, bool isScaling)
    {
        var options = BloomOptions.ExactSize | BloomOptions.WideHash | (isScaling ? BloomOptions.None : BloomOptions.NonScaling);
        MemoryMarshal.Write(header, new BloomScanDumpHeader { LayerCount = 1, Options = options, Expansion = (uint)expansion });
        MemoryMarshal.Write(header[BloomScanDumpHeader.Length..], BloomLayer.For(capacity, isScaling ? errorRate / 2 : errorRate, options));
    }

    /// <summary>
    /// Returns the total size in bytes of the bit arrays that a Bloom filter header describes; -1 if the header is corrupt or exceeds a limit.
    /// </summary>
    public static long Measure(ReadOnlySpan<byte> header) =>
        header.Length >= BloomScanDumpHeader.Length && (header.Length - BloomScanDumpHeader.Length) % BloomLayer.Length == 0
            ? MemoryMarshal.Read<BloomScanDumpHeader>(header).Measure(LayersOf(header))
            : -1;

    /// <summary>Adds a new key with an empty Bloom filter that the given header describes. The header must be one that <see cref="Measure"/> accepts.</summary>
    public static BloomEditor CreateBloom(this Database database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> header)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(Measure(header));
        var start = MemoryMarshal.Read<BloomScanDumpHeader>(header);
        var heap = database.Contents.Heap;
        var root = new BloomFilterHeader { Items = start.Items, Options = start.Options, Expansion = start.Expansion };
        try
        {
            foreach (var layer in LayersOf(header))
            {
                root.Chain.Append(heap, (int)layer.Bytes, new BloomLayerBitAccessor(layer));
            }

            return new BloomEditor(
                database.Create(key, ModuleTypes.Bloom, ValueLayout.Structured, MemoryMarshal.AsBytes(new ReadOnlySpan<BloomFilterHeader>(in root))));
        }
        catch
        {
            root.Chain.Free(heap);
            throw;
        }
    }

    private static ReadOnlySpan<BloomLayer> LayersOf(ReadOnlySpan<byte> header) => MemoryMarshal.Cast<byte, BloomLayer>(header[BloomScanDumpHeader.Length..]);
}
