using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Reads and compares streams of propagated commands.</summary>
internal static class PropagatedCommands
{
    // The allowed difference between the timestamps in two servers' propagated commands. The servers read their clocks at different moments, which can be far
    // apart on a busy machine.
    private const long ClockToleranceMs = 60_000;
    private const byte StreamType = 19;

    public static List<DifferentialTestCommand> Parse(byte[] stream)
    {
        RequestBatch batch = new();
        ParseStatus status = new RequestParser().Parse(stream, 0, stream.Length, batch, out int consumed);
        if (status == ParseStatus.Error || consumed != stream.Length)
        {
            throw new InvalidOperationException($"The stream ends in the middle of a command, at byte {consumed} of {stream.Length}.");
        }

        List<DifferentialTestCommand> commands = [];
        for (int i = 0; i < batch.Count; i++)
        {
            RequestArguments arguments = batch[i];
            byte[][] copies = new byte[arguments.Count][];
            for (int k = 0; k < copies.Length; k++)
            {
                copies[k] = arguments[k].ToArray();
            }

            commands.Add(new DifferentialTestCommand(copies));
        }

        return commands;
    }

    /// <summary>Describes the first difference between two streams of propagated commands; null if they are equivalent.</summary>
    /// <remarks>
    /// The order of consecutive deletions is ignored, because a command that finds several expired keys deletes them in hash table order, which differs between
    /// servers.
    /// </remarks>
    public static string? Difference(List<DifferentialTestCommand> expected, List<DifferentialTestCommand> actual)
    {
        List<DifferentialTestCommand> left = SortDeletions(XGroupSetIdPropagationFilter.Without(expected));
        List<DifferentialTestCommand> right = SortDeletions(XGroupSetIdPropagationFilter.Without(actual));
        for (int i = 0; i < Math.Max(left.Count, right.Count); i++)
        {
            if (i >= left.Count || i >= right.Count || !Same(left[i], right[i]))
            {
                string wanted = i < left.Count ? left[i].ToString() : "nothing more";
                string got = i < right.Count ? right[i].ToString() : "nothing more";
                string before = string.Join("\n    ", right.Take(i).TakeLast(4));
                return $"propagated command {i}:\n  redis-server: {wanted}\n  akkakv:       {got}\n  after:\n    {before}";
            }
        }

        return null;
    }

    private static bool Same(DifferentialTestCommand left, DifferentialTestCommand right) => left.Arguments.Length == right.Arguments.Length
        && left.Arguments.Zip(right.Arguments).Where((_, index) => !IsStreamPayload(left, index)).All(pair => Same(pair.First, pair.Second));

    /// <summary>Whether an argument is the RESTORE payload of a stream, which replaces an unusual XSETID and contains the consumers' last-seen times.</summary>
    private static bool IsStreamPayload(DifferentialTestCommand command, int index) =>
        index == 3 && command.Name == "RESTORE" && command.Arguments[index] is [StreamType, ..];

    private static bool Same(byte[] left, byte[] right) => left.AsSpan().SequenceEqual(right)
        || (IsTime(left, out long a) && IsTime(right, out long b) && Math.Abs(a - b) < ClockToleranceMs);

    private static bool IsTime(byte[] text, out long value) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value) && value > 1_000_000_000_000;

    private static List<DifferentialTestCommand> SortDeletions(List<DifferentialTestCommand> commands)
    {
        List<DifferentialTestCommand> sorted = [];
        List<DifferentialTestCommand> run = [];
        foreach (DifferentialTestCommand command in commands)
        {
            if (command.Name != "DEL")
            {
                sorted.AddRange(run.OrderBy(deletion => deletion.ToString(), StringComparer.Ordinal));
                run.Clear();
                sorted.Add(command);
            }
            else
            {
                run.Add(command);
            }
        }

        sorted.AddRange(run.OrderBy(deletion => deletion.ToString(), StringComparer.Ordinal));
        return sorted;
    }
}
