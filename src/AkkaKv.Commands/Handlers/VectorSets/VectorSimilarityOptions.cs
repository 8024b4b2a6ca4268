using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>The options of VSIM, and the reply that they ask for.</summary>
internal struct VectorSimilarityOptions()
{
    public long Count = 10;
    public long Ef = 100;

    /// <summary>The search effort allowed for a filter, from FILTER-EF; 0 if not given.</summary>
    public long Effort;
    public double Epsilon = double.PositiveInfinity;
    public bool WithScores;
    public bool WithAttributes;
    public bool IsExact;
    public bool HasFilter;

    private readonly int ExtraFieldCount => (WithScores ? 1 : 0) + (WithAttributes ? 1 : 0);

    public readonly bool IsNearEnough(float distance) => distance / 2 <= (float)Epsilon;

    public readonly void ReplyHead(ReplyWriter reply, int count)
    {
        if (ExtraFieldCount > 0 && reply.RespVersion == 3)
        {
            reply.Map(count);
        }
        else
        {
            reply.Array((long)count * (1 + ExtraFieldCount));
        }
    }

    public readonly void ReplyMatch(ReplyWriter reply, ReadOnlySpan<byte> name, float distance, ReadOnlySpan<byte> attributes)
    {
        reply.Bulk(name);
        if (ExtraFieldCount > 1 && reply.RespVersion == 3)
        {
            reply.Array(ExtraFieldCount);
        }

        if (WithScores)
        {
            reply.Double(1.0 - (distance / 2.0));
        }

        if (WithAttributes)
        {
            VectorSetElementCommands.ReplyAttributes(reply, attributes);
        }
    }
}
