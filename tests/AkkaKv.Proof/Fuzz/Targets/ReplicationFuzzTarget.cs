using System.Text;
using AkkaKv.Replication;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the bytes that a master sends to a replica. However they are split, they must have the same effects, and the link must never get stuck.
/// </summary>
internal sealed class ReplicationFuzzTarget : IFuzzTarget
{
    public const string TargetName = "replication";

    private const string Id = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["+PONG\r\n", "+OK\r\n", $"+FULLRESYNC {Id} 420\r\n", "+CONTINUE\r\n", $"+CONTINUE {Id}\r\n", "$10\r\n", $"$EOF:{Id}\r\n", Id, "-LOADING x\r\n",
            "-NOMASTERLINK\r\n", "\n", "\r\n", "-ERR\r\n"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        string snapshot = new((char)random.Next(256), random.Next(0, 60));
        string sync = random.Next(4) switch
        {
            0 => "+CONTINUE\r\n",
            1 => $"+CONTINUE {Id}\r\n",
            2 => $"+FULLRESYNC {Id} {random.Next()}\r\n\n${snapshot.Length}\r\n{snapshot}",
            _ => $"+FULLRESYNC {Id} {random.Next()}\r\n$EOF:{Id}\r\n{snapshot}{Id}",
        };
        return Encoding.Latin1.GetBytes($"+PONG\r\n+OK\r\n+OK\r\n+OK\r\n{sync}*1\r\n$4\r\nPING\r\n");
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string whole = Feed(input, input.Length);
        foreach (int piece in (int[])[1, 2, 3, 7, 41])
        {
            if (Feed(input, piece) is { } parts && parts != whole)
            {
                throw new FuzzFindingException($"whole:\n{whole}\nin pieces of {piece}:\n{parts}");
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    /// <summary>Feeds bytes to a replica's replication link and describes what the link did. Bytes that follow a disconnect are ignored.</summary>
    private static string Feed(byte[] input, int piece)
    {
        var link = new UpstreamLink(new UpstreamSettings("h", 1, 2));
        var outbox = new List<UpstreamLinkEffect>();
        var seen = new StringBuilder();
        var loaded = new StringBuilder();
        link.Step(0, UpstreamLinkInput.StartReplicating.Instance, outbox);
        link.Step(0, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.Parse(Id), 420), outbox);
        link.Step(0, UpstreamLinkInput.ConnectedToMaster.Instance, outbox);
        outbox.Clear();
        int at = 0;
        for (int end = Math.Min(piece, input.Length); at < input.Length; end = Math.Min(end + piece, input.Length))
        {
            while (at < end && link.State is not (UpstreamState.Waiting or UpstreamState.Streaming))
            {
                int used = link.Receive(0, input.AsMemory(at, end - at), outbox);
                if (used < 0 || used > end - at)
                {
                    throw new FuzzFindingException($"used {used} of {end - at} bytes");
                }

                Describe(outbox, seen, loaded);
                if (link.State == UpstreamState.Loading)
                {
                    link.Step(0, UpstreamLinkInput.SnapshotLoadCompleted.Instance, outbox);
                    Describe(outbox, seen, loaded);
                }
                else if (used == 0)
                {
                    throw new FuzzFindingException($"took nothing in state {link.State}");
                }
                at += used;
            }
            if (link.State is UpstreamState.Waiting or UpstreamState.Streaming)
            {
                break;
            }
        }
        // Omit the input position if the replication link was dropped, because the amount of invalid input consumed depends on how the bytes were split. The
        // position at which the command stream starts must be the same for every split.
        return link.State == UpstreamState.Waiting ? seen.ToString() : $"{seen}{loaded} then {link.State} at {at}";
    }

    private static void Describe(List<UpstreamLinkEffect> outbox, StringBuilder seen, StringBuilder loaded)
    {
        foreach (UpstreamLinkEffect effect in outbox)
        {
            if (effect is UpstreamLinkEffect.LoadSnapshotBytes load)
            {
                loaded.Append(Encoding.Latin1.GetString(load.Bytes.Span));
            }
            else if (effect is UpstreamLinkEffect.SendBytesToMaster send)
            {
                seen.Append("send ").AppendLine(Encoding.Latin1.GetString(send.Bytes.Span));
            }
            else
            {
                seen.AppendLine(effect.ToString());
            }
        }
        outbox.Clear();
    }
}
