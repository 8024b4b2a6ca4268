using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>A rule that aggregates the samples of its series into another series, one sample for each bucket.</summary>
internal struct CompactionRule
{
    public const long NoBucket = -1;

    public NativeBytes Destination;
    public BucketGrid Grid;
    public Aggregator Aggregator;

    /// <summary>The start of the bucket that is still being filled; <see cref="NoBucket"/> before the rule's first sample.</summary>
    public long OpenBucket;
    public BucketState State;
}

/// <summary>The part of a time series that is stored with its key.</summary>
internal unsafe struct SeriesHeader
{
    public SeriesSettings Settings;
    public ChunkList Chunks;

    /// <summary>The bytes of a <see cref="LabelSet"/>.</summary>
    public NativeBytes Labels;

    /// <summary>The key of the series whose rule writes to this one.</summary>
    public NativeBytes Source;

    private NativeBytes _rules;
    private int _ruleCount;

    public readonly Span<CompactionRule> Rules => new(_rules.Start, _ruleCount);

    public readonly long Cost
    {
        get
        {
            var cost = Chunks.Cost + Labels.Cost + Source.Cost + _rules.Cost;
            foreach (ref var rule in Rules)
            {
                cost += rule.Destination.Cost;
            }

            return cost;
        }
    }

    public static SeriesHeader* Of(KeyValueMemoryBlock entry) => (SeriesHeader*)entry.ValueAddress;

    public void SetLabels(NativeHeap heap, ReadOnlySpan<byte> labels)
    {
        if (labels.IsEmpty)
        {
            Labels.Free(heap);
        }
        else
        {
            Labels.Replace(heap, labels);
        }
    }

    public void AddRule(NativeHeap heap, ReadOnlySpan<byte> destination, CompactionRule rule)
    {
        if ((_ruleCount + 1) * sizeof(CompactionRule) > _rules.Length)
        {
            _rules.Replace(heap, MemoryMarshal.AsBytes(Rules), checked((_ruleCount + 1 + (_ruleCount / 2)) * sizeof(CompactionRule)));
        }

        rule.Destination = NativeBytes.Of(heap, destination);
        _ruleCount++;
        Rules[^1] = rule;
    }

    public void RemoveRule(NativeHeap heap, int index)
    {
        Rules[index].Destination.Free(heap);
        Rules[(index + 1)..].CopyTo(Rules[index..]);
        _ruleCount--;
    }

    /// <summary>Fills an empty header with a deep copy. If memory runs out, the caller must free the part that was copied.</summary>
    public void CopyFrom(NativeHeap heap, in SeriesHeader other)
    {
        Settings = other.Settings;
        Labels = other.Labels.Copy(heap);
        Source = other.Source.Copy(heap);
        foreach (ref var rule in other.Rules)
        {
            AddRule(heap, rule.Destination.Span, rule);
        }

        Chunks.Reserve(heap, Math.Max(other.Chunks.Count, 1));
        foreach (ref var chunk in other.Chunks.All)
        {
            Chunks.Add(chunk with { Data = chunk.Data.Copy(heap) });
        }
    }

    /// <summary>Moves all blocks but the chunks' data out of sparse pages.</summary>
    public void CompactHead(NativeHeap heap)
    {
        Chunks.CompactTable(heap);
        Labels.Compact(heap);
        Source.Compact(heap);
        _rules.Compact(heap);
        foreach (ref var rule in Rules)
        {
            rule.Destination.Compact(heap);
        }
    }

    /// <summary>Frees about as many chunks as the budget allows. Returns true when nothing is left.</summary>
    public bool FreeSome(NativeHeap heap, ref int budget)
    {
        while (_ruleCount > 0)
        {
            RemoveRule(heap, _ruleCount - 1);
        }

        _rules.Free(heap);
        Labels.Free(heap);
        Source.Free(heap);
        return Chunks.FreeSome(heap, ref budget);
    }

    public void Free(NativeHeap heap)
    {
        var budget = int.MaxValue;
        FreeSome(heap, ref budget);
    }
}
