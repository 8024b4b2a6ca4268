using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.TDigests;

/// <summary>
/// The operations of t-digests. Files hold the compression, the least and greatest value, the capacity, the numbers of merged and buffered centroids,
/// the number of compressions, the merged and buffered weight, then the means and the weights of the merged centroids.
/// </summary>
internal sealed class TDigestTypeOperations() : ModuleTypeOperations("TDIS-TYPE", version: 0)
{
    private const int NumbersPerSlice = FlatValueSnapshot.SliceBytes / sizeof(double);

    public override DataType Type => ModuleTypes.TDigest;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var (compression, min, max) = (fields.TakeDouble(), fields.TakeDouble(), fields.TakeDouble());
        var (capacity, count, bufferedCount, compressions) = (fields.TakeNumber(), fields.TakeNumber(), fields.TakeNumber(), fields.TakeNumber());
        var (weight, bufferedWeight) = (fields.TakeDouble(), fields.TakeDouble());
        Require(IsCount(compression, TDigestView.CompressionMax), "a compression outside the limits");
        var head = TDigestHeader.Empty((int)compression) with { Compressions = (long)compressions };
        Require(capacity == (ulong)head.Capacity && count <= capacity, "a capacity that does not match its compression or its centroids");

        var centroids = TakeCentroids(fields, (int)count, ref head.Weight);
        Require(weight == head.Weight, "a weight that is not that of its centroids");
        if (bufferedCount != 0 || bufferedWeight != 0)
        {
            // A saved t-digest may have a buffered value only if that is its sole observation. In every other case, Redis merges the buffered values into
            // centroids before it saves.
            Require(count == 0 && bufferedCount == 1 && bufferedWeight == 1, "buffered values");
            centroids = new[] { new Centroid(min, Weight: 1) };
            head.Weight = 1;
        }

        if (!centroids.IsEmpty)
        {
            Require(double.IsFinite(min) && double.IsFinite(max) && min <= centroids[0].Mean && centroids[^1].Mean <= max, "means outside its range");
            (head.Min, head.Max) = (min, max);
        }

        TDigestEditor.Store(database, key, head, centroids);
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        var value = new TDigestView(entry);
        var head = value.Head with { UnmergedCount = 0, UnmergedWeight = 0 };
        digest.Mix(MemoryMarshal.AsBytes(new ReadOnlySpan<TDigestHeader>(in head)));
        digest.Mix(MemoryMarshal.AsBytes(value.Centroids));
    }

    /// <summary>
    /// Hashes only the parts of a t-digest that must match between master and replica. The centroids are left out, because Redis also merges them on reads and
    /// saves, and does not replicate that.
    /// </summary>
    internal override void DigestReplicated(KeyValueEntry entry, ref ValueDigest digest)
    {
        var value = new TDigestView(entry);
        digest.Mix(MemoryMarshal.AsBytes<double>([value.Compression, value.Observations, value.Min, value.Max]));
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields) => SaveCentroids(entry, 0, 2 * SaveHeader(entry, fields), fields);

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        var count = 2 * SaveHeader(value.Entry, fields);
        for (var first = 0; first < count; first += NumbersPerSlice)
        {
            SaveCentroids(value.Entry, first, Math.Min(first + NumbersPerSlice, count), fields);
            yield return null;
        }
    }

    /// <summary>Saves the fields before the centroids, and returns the number of centroids.</summary>
    private static int SaveHeader(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        var digest = new TDigestView(entry);
        fields.Double(digest.Compression);
        fields.Double(digest.Head.Min);
        fields.Double(digest.Head.Max);
        fields.Number((ulong)digest.Capacity);
        fields.Number((ulong)digest.Centroids.Length);
        fields.Number(0);
        fields.Number((ulong)digest.Compressions);
        fields.Double(digest.Observations);
        fields.Double(0);
        return digest.Centroids.Length;
    }

    /// <summary>Saves a range of the sequence that consists of all means and then all weights.</summary>
    private static void SaveCentroids(KeyValueEntry entry, int first, int end, ModuleFieldWriter fields)
    {
        var centroids = new TDigestView(entry).Centroids;
        for (var index = first; index < end; index++)
        {
            fields.Double(index < centroids.Length ? centroids[index].Mean : centroids[index - centroids.Length].Weight);
        }
    }

    /// <summary>
    /// Reads a t-digest's centroids from an RDB file. Memory is allocated as they are read, so a false count in the file cannot cause a huge allocation.
    /// </summary>
    private static Span<Centroid> TakeCentroids(RdbModuleFieldBuffer fields, int count, ref long total)
    {
        var centroids = new List<Centroid>();
        while (centroids.Count < count)
        {
            var mean = fields.TakeDouble();
            Require(double.IsFinite(mean) && (centroids.Count == 0 || centroids[^1].Mean <= mean), "means that are not finite or not in order");
            centroids.Add(new Centroid(mean, Weight: 0));
        }

        foreach (ref var centroid in CollectionsMarshal.AsSpan(centroids))
        {
            (centroid.Weight, centroid.Before) = (fields.TakeDouble(), total);
            Require(IsCount(centroid.Weight, TDigestView.ObservationsMax - total), "a weight outside the limits");
            total += (long)centroid.Weight;
        }

        return CollectionsMarshal.AsSpan(centroids);
    }

    private static bool IsCount(double value, long max) => value >= 1 && value <= max && double.IsInteger(value);

    private static void Require(bool condition, string defect)
    {
        if (!condition)
        {
            throw new InvalidDataException($"a t-digest has {defect}");
        }
    }
}
