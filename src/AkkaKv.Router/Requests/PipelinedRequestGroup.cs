using AkkaKv.Protocol;
using AkkaKv.Router.Clients;

namespace AkkaKv.Router.Requests;

/// <summary>
/// A group of simple requests at the start of a client's pipeline, which is routed as one <see cref="RoutedRequest"/> while one master has all keys.
/// <see cref="RequestQueue.Split"/> splits the group into single requests unless all its replies arrive together,
/// without an error, while it is at the head of the client's queue.
/// </summary>
/// <param name="Count">The number of requests in the group.</param>
/// <param name="Length">The total size of the group's requests in bytes.</param>
/// <param name="Command">The command by which the group is routed: a write command, if the group has one.</param>
/// <param name="Last">The command of the group's last request.</param>
internal readonly record struct PipelinedRequestGroup(int Count, int Length, RoutedCommand Command, RoutedCommand Last)
{
    /// <summary>The most requests in a group. One error among their replies makes the router handle all of them one by one.</summary>
    public const int CountMax = 32;

    /// <summary>
    /// The maximum size in bytes of a group of pipelined requests. It is far below any configurable limit on request size, so those limits need no check for a
    /// group.
    /// </summary>
    public const int BytesMax = 4 * 1024;

    /// <summary>
    /// Finds the pipelined requests at the start of a client's input that can be forwarded as one group. Returns false if the first one cannot.
    /// </summary>
    public static bool TryFind(ReadOnlySpan<byte> input, out PipelinedRequestGroup group)
    {
        input = input[..Math.Min(input.Length, BytesMax)];
        var (count, length, leading, last) = (0, 0, RoutedCommand.Unknown, RoutedCommand.Unknown);
        ReadOnlySpan<byte> lastName = default;
        while (count < CountMax
            && ShortFrameScanner.FindRequestEnd(input, length, out var name, out var argumentCount) is var end and not ShortFrameScanner.Unknown)
        {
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
        return count > 0;
    }
}
