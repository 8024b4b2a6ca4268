using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary><c>akkakv cli --scan</c>: prints the keys, one on each line.</summary>
internal static class KeyScan
{
    public static async Task RunAsync(CliOptions options, CliConnection connection, CliOutput output)
    {
        // A cursor is valid only at the server that gave it, so the scan does not go on over a new connection.
        using var client = await connection.OpenSeparateAsync().ConfigureAwait(false);
        byte[][] filter = options.ScanPattern is { } pattern ? ["MATCH"u8.ToArray(), pattern] : [];
        var cursor = "0";
        while (true)
        {
            var step = CliRequest.Of("SCAN", cursor, "COUNT", options.ScanCount.ToString(CultureInfo.InvariantCulture));
            client.Send(new CliRequest([.. step.Words, .. filter]).Encode());
            var reply = await client.ReceiveAsync(CancellationToken.None).ConfigureAwait(false);
            if (reply.Items is not [{ Kind: RespKind.Bulk } next, { Kind: RespKind.Array } keys])
            {
                throw new CliException($"SCAN failed: {(reply.IsError ? reply.Text : "the reply is not a cursor with keys")}");
            }

            output.WriteKeys(keys.Items);
            if ((cursor = next.Text) == "0")
            {
                return;
            }

            await Task.Delay(options.Interval).ConfigureAwait(false);
        }
    }
}
