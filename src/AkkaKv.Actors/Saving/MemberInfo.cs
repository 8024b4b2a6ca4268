using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Saving;

/// <summary>Asks other data nodes for <c>INFO replication</c>, logging in as a replica does.</summary>
/// <param name="credentials">User and password; empty without one.</param>
/// <param name="tls">The certificates; null: without TLS.</param>
internal sealed class MemberInfo((string User, string Password) credentials, TlsContext? tls)
{
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>Calls back once, on any thread, with the text of the member's answer; empty if there is none.</summary>
    public void Ask(string member, Action<string> answered) => AskAsync(member).ContinueWith(asked => answered(asked.Result), TaskScheduler.Default);

    /// <summary>The answer's text; empty if there is none.</summary>
    /// <param name="member"><c>host:port</c>.</param>
    public async Task<string> AskAsync(string member)
    {
        if (!HostPort.TryParse(member, out var address))
            return "";
        try
        {
            using var connected = await Connector.ConnectAsync(address.Host, address.Port, tls).ConfigureAwait(false);
            using var deadline = new CancellationTokenSource(AnswerTimeMax);
            await using var _ = connected.CloseOn(deadline.Token).ConfigureAwait(false);
            var stream = connected.OpenStream();
            if (credentials.Password.Length > 0)
                await CallAsync(stream, credentials.User.Length > 0 ? ["AUTH", credentials.User, credentials.Password] : ["AUTH", credentials.Password], deadline.Token).ConfigureAwait(false);
            return await CallAsync(stream, ["INFO", "replication"], deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (Connector.IsFailure(e) || e is ObjectDisposedException)
        {
            return "";
        }
    }

    private static async Task<string> CallAsync(Stream stream, string[] words, CancellationToken cancellation)
    {
        var request = new OutputBuffer();
        RequestWriter.Write(request, words);
        await stream.WriteAsync(request.ToArray(), cancellation).ConfigureAwait(false);
        var (reader, buffer) = (new ReplyReader(), new byte[64 * 1024]);
        for (var (length, position) = (0, 0); await stream.ReadAsync(buffer.AsMemory(length), cancellation).ConfigureAwait(false) is > 0 and var read;)
        {
            length += read;
            var status = reader.Read(buffer.AsSpan(0, length), ref position, out var reply);
            if (status == ParseStatus.Ok)
                return reply.IsError ? "" : reply.Text;
            if (status == ParseStatus.Error)
                break;
        }

        return "";
    }
}
