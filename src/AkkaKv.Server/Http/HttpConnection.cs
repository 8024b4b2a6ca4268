using System.Net;

namespace AkkaKv.Server.Http;

/// <summary>Answers the requests of one client, one after the other.</summary>
/// <param name="peer">The client's address.</param>
/// <param name="isEncrypted">Whether the client uses HTTPS.</param>
/// <param name="answer">Answers a request.</param>
/// <param name="stop">Cancelled when the port closes.</param>
internal sealed class HttpConnection(IPAddress peer, bool isEncrypted, Func<HttpCall, Task<HttpResponse>> answer, CancellationToken stop)
{
    /// <summary>How long a client may take to send a head or a body, or to read a response.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Ends when the connection is to be closed.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <exception cref="OperationCanceledException">The client is too slow, or the port closes.</exception>
    public async Task ServeAsync(Stream stream)
    {
        var reader = new HttpReader(stream);
        while (true)
        {
            using CancellationTokenSource receiving = StartDeadline();
            (HttpReadStatus status, HttpRequest request) = await reader.ReadHeadAsync(receiving.Token).ConfigureAwait(false);
            if (status == HttpReadStatus.Incomplete)
            {
                return;
            }

            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var call = new HttpCall(request, peer, isEncrypted, ReadBodyAsync);
            HttpResponse response = status == HttpReadStatus.Refused ? HttpCall.Invalid : await answer(call).ConfigureAwait(false);
            bool keepsAlive = request.KeepsAlive && !reader.HasUnreadBody;
            using CancellationTokenSource sending = StartDeadline();
            await stream.WriteAsync(response.ToBytes(withBody: request.Method != "HEAD", keepsAlive), sending.Token).ConfigureAwait(false);
            if (!keepsAlive)
            {
                // Closing with unread input would reset the connection, and the client might never see why it was refused.
                await reader.SkipBodyAsync(sending.Token).ConfigureAwait(false);
                return;
            }
        }

        async Task<byte[]> ReadBodyAsync()
        {
            using CancellationTokenSource deadline = StartDeadline();
            return await reader.ReadBodyAsync(deadline.Token).ConfigureAwait(false);
        }
    }

    private CancellationTokenSource StartDeadline()
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(RequestTimeout);
        return deadline;
    }
}
