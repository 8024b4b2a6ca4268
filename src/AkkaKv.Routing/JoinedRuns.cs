using AkkaKv.Protocol;

namespace AkkaKv.Routing;

/// <summary>Puts what comes in many short pieces together in one run of bytes, which the system sends at once.</summary>
public static class JoinedRuns
{
    /// <summary>Copying more costs more than it saves.</summary>
    private const int CopiedMax = 4 * 1024;

    /// <summary>Moves everything to the end of <paramref name="to"/>.</summary>
    public static void MoveJoinedTo(this OutputBuffer from, OutputBuffer to)
    {
        if (to.IsEmpty || from.Length > CopiedMax || !from.IsSingleSegment)
        {
            from.MoveTo(to);
            return;
        }

        to.Write(from.First.Span);
        from.Clear();
    }

    /// <summary>Moves so many bytes from the beginning to the end of <paramref name="to"/>.</summary>
    public static void MoveFirstTo(this OutputBuffer from, OutputBuffer to, long length)
    {
        while (length > 0)
        {
            var part = FirstRun(from, length);
            to.Write(part);
            length -= part.Length;
            from.Consume(part.Length);
        }
    }

    /// <summary>Takes as many bytes from the beginning as <paramref name="to"/> is long.</summary>
    public static void MoveFirstTo(this OutputBuffer from, Span<byte> to)
    {
        while (!to.IsEmpty)
        {
            var part = FirstRun(from, to.Length);
            part.CopyTo(to);
            to = to[part.Length..];
            from.Consume(part.Length);
        }
    }

    private static ReadOnlySpan<byte> FirstRun(OutputBuffer from, long lengthMax)
    {
        var first = from.First.Span;
        return first[..(int)Math.Min(first.Length, lengthMax)];
    }
}
