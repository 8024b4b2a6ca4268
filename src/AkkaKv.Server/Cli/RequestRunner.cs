using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>Sends the user's commands and prints their replies, including the endless ones of subscriptions and MONITOR.</summary>
/// <param name="connection">The connection to the server.</param>
/// <param name="output">Receives the replies.</param>
/// <param name="failsOnError">Whether an error reply is thrown as a <see cref="CliException"/> instead of being printed.</param>
internal sealed class RequestRunner(CliConnection connection, CliOutput output, bool failsOnError)
{
    /// <summary>Runs a command a number of times, or without end if the number is negative.</summary>
    public async Task RepeatAsync(CliRequest request, long count, TimeSpan interval, CancellationToken cancel)
    {
        for (long done = 0; done != count && !cancel.IsCancellationRequested; done++)
        {
            if (done > 0)
            {
                await Task.Delay(interval, CancellationToken.None).ConfigureAwait(false);
            }

            await RunAsync(request, cancel).ConfigureAwait(false);
        }
    }

    private async Task RunAsync(CliRequest request, CancellationToken cancel)
    {
        await connection.SendAsync(request, cancel).ConfigureAwait(false);
        RespValue reply;
        try
        {
            reply = await ReceiveReplyAsync(request, cancel).ConfigureAwait(false);
        }
        catch (CliException) when (request.Name == "shutdown" && !cancel.IsCancellationRequested)
        {
            // A server confirms SHUTDOWN by closing the connection.
            return;
        }

        connection.State.Observe(request, reply);
        if (reply.IsError && failsOnError)
        {
            throw new CliException(reply.Text);
        }

        output.WriteReply(reply, isText: request.AsksForText);
        if (reply.IsError || connection.State.IsInTransaction)
        {
            return;
        }

        if (request.Subscribes || request.Name == "monitor")
        {
            await FollowAsync(cancel).ConfigureAwait(false);
        }

        // Each channel is confirmed separately.
        for (var channel = 2; request.Unsubscribes && channel < request.Words.Length; channel++)
        {
            output.WriteReply(await ReceiveReplyAsync(request, cancel).ConfigureAwait(false));
        }
    }

    private async Task<RespValue> ReceiveReplyAsync(CliRequest request, CancellationToken cancel)
    {
        while (true)
        {
            // In RESP3, the commands of subscriptions are answered by push messages that begin with the command's name.
            var reply = await connection.ReceiveAsync(cancel, "The command may or may not have run").ConfigureAwait(false);
            if (reply.Kind != RespKind.Push || ((request.Subscribes || request.Unsubscribes) && reply.Items is [var kind, ..] && kind.Text == request.Name))
            {
                return reply;
            }

            output.WriteUnrequested(reply);
        }
    }

    private async Task FollowAsync(CancellationToken cancel)
    {
        if (!Console.IsOutputRedirected)
        {
            await Console.Error.WriteLineAsync("Waiting for messages. Ctrl-C stops.").ConfigureAwait(false);
        }

        var losesWatches = connection.State.IsWatching;
        try
        {
            while (true)
            {
                output.WriteReply(await connection.ReceiveAsync(cancel).ConfigureAwait(false));
            }
        }
        catch (CliException) when (cancel.IsCancellationRequested && !losesWatches)
        {
            // Ctrl-C is the normal end. Closing the connection has ended the subscription, and the prompt needs a new one.
            await connection.OpenAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }
}
