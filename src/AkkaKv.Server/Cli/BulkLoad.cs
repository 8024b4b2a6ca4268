using AkkaKv.Actors.Remoting;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Cli;

/// <summary>
/// <c>akkakv cli --pipe</c>: sends standard input unparsed while it counts the replies. A final ECHO of a random text shows which reply is the last.
/// </summary>
internal sealed class BulkLoad(RespClient client)
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>How long the server may be silent after the end of the input. If the input ends inside a request, the ECHO is never answered.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    private readonly string _marker = Guid.NewGuid().ToString("N");
    private long _replies;
    private long _errors;

    /// <summary>Returns the exit code, which is 0 only if every request has succeeded.</summary>
    public async Task<int> RunAsync()
    {
        try
        {
            var receiving = ReceiveAsync();
            await await Task.WhenAny(receiving, Task.Run(SendAsync)).ConfigureAwait(false);
            for (long seen = -1; !receiving.IsCompleted;)
            {
                var before = seen;
                if ((seen = Volatile.Read(ref _replies)) == before)
                {
                    throw new CliException($"No reply for {SilenceMax.TotalSeconds:0} s. Check whether the input ends inside a request");
                }

                await Task.WhenAny(receiving, Task.Delay(SilenceMax)).ConfigureAwait(false);
            }

            await receiving.ConfigureAwait(false);
            return _errors == 0 ? ExitCodes.Ok : ExitCodes.Failed;
        }
        finally
        {
            client.Dispose();
            Console.WriteLine($"errors: {_errors}, replies: {_replies}");
        }
    }

    private async Task SendAsync()
    {
        using var input = Console.OpenStandardInput();
        var chunk = new byte[ChunkBytes];
        var output = new OutputBuffer();
        while (!client.IsClosed && input.Read(chunk) is > 0 and var length)
        {
            output.Write(chunk.AsSpan(0, length));
            await client.SendAsync(output).ConfigureAwait(false);
        }

        // End a last line that has no line end. Servers ignore an empty line.
        output.Write("\r\n"u8);
        RequestWriter.Write(output, "ECHO", _marker);
        client.Send(output);
    }

    private async Task ReceiveAsync()
    {
        while (true)
        {
            var reply = await client.ReceiveAsync(CancellationToken.None).ConfigureAwait(false);
            if (reply.Bytes.Length == _marker.Length && reply.Text == _marker)
            {
                return;
            }

            Interlocked.Increment(ref _replies);
            if (reply.IsError)
            {
                _errors++;
                await Console.Error.WriteLineAsync(reply.Text).ConfigureAwait(false);
            }
        }
    }
}
