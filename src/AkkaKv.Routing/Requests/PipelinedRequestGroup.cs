using AkkaKv.Protocol;

namespace AkkaKv.Routing.Requests;

/// <summary>
/// In a cluster without slots, the plain requests at the start of a pipeline become one <see cref="Request"/>, so the router routes them once. A group stays
/// intact only if it goes on a shared connection and its replies arrive together, at the head of the queue and without an error. Otherwise
/// <see cref="Clients.RequestQueue.Split"/> splits it into single requests.
/// </summary>
/// <param name="Count">The number of requests in the group.</param>
/// <param name="Length">The total size of the group's requests in bytes.</param>
/// <param name="Command">The command by which the group is routed: a write command, if the group has one.</param>
/// <param name="Last">The command of the group's last request.</param>
internal readonly record struct PipelinedRequestGroup(int Count, int Length, RoutedCommand Command, RoutedCommand Last)
{
    /// <summary>
    /// The maximum number of pipelined requests in a group. It must not exceed the number that every client may have in flight on a shared connection.
    /// </summary>
    public const int CountMax = Clients.ClientLimits.WindowMin;

    /// <summary>The maximum size of a request group in bytes. It is far below any configurable request limit, so no limit has to be checked.</summary>
    public const int BytesMax = 4 * 1024;

    /// <summary>The group with which a client's input begins; false unless at least two requests can join it.</summary>
    public static bool TryFind(ReadOnlySpan<byte> input, out PipelinedRequestGroup group)
    {
        input = input[..Math.Min(input.Length, BytesMax)];
        var (count, length, leading, last) = (0, 0, RoutedCommand.Unknown, RoutedCommand.Unknown);
        ReadOnlySpan<byte> lastName = default;
        while (count < CountMax
            && ShortFrameScanner.FindRequestEnd(input, length, out var name, out var argumentCount) is var end and not ShortFrameScanner.Unknown)
        {
            // A lone request cannot form a group; stop before its command is looked up twice.
            if (count == 0 && end == input.Length)
            {
                break;
            }

            var command = name.SequenceEqual(lastName) ? last : RoutedCommand.OfName(name);
            if (!command.MayJoinGroup || !command.Row!.AcceptsCount(argumentCount))
            {
                break;
            }

            if (count == 0 || command.MayWrite)
            {
                leading = command;
            }

            (count, length, last) = (count + 1, end, command);
            lastName = name;
        }

        group = new PipelinedRequestGroup(count, length, leading, last);
        return count > 1;
    }
}
