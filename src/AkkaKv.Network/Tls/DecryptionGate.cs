namespace AkkaKv.Network.Tls;

/// <summary>
/// Keeps the end of a TLS session apart from its reads. SslStream locks its reads against its writes, but not against its shutdown, and two threads in one
/// OpenSSL session corrupt the heap. A read is inside the gate except while it waits for the socket, so closing waits only for a decryption.
/// </summary>
internal sealed class DecryptionGate
{
    private const int Free = 0;
    private const int Reading = 1;
    private const int Closed = 2;

    /// <summary>Reached only if the reading thread gets no processor.</summary>
    private const int WaitMaxMs = 100;

    private int _state;

    /// <summary>Lets the read go on. Returns false if the session is ending.</summary>
    public bool TryEnter() => Interlocked.CompareExchange(ref _state, Reading, Free) != Closed;

    /// <summary>Notes that the read has ended, or waits for the socket.</summary>
    public void Leave() => Interlocked.CompareExchange(ref _state, Free, Reading);

    /// <summary>Keeps further reads out. Returns false if one is still inside.</summary>
    public bool TryClose() => SpinWait.SpinUntil(() => Interlocked.CompareExchange(ref _state, Closed, Free) != Reading, WaitMaxMs);
}
