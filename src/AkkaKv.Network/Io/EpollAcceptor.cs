using System.Net.Sockets;

namespace AkkaKv.Network.Io;

/// <summary>Accepts connections on a socket thread, so that the clients of one round are served together, and wake no other thread.</summary>
internal sealed class EpollAcceptor(Socket listener, Action<Socket> accepted) : IEpollTarget
{
    /// <summary>Further connections wait until the thread has served its sockets.</summary>
    private const int AcceptsPerRoundMax = 64;

    private readonly EpollLoop _loop = EpollLoop.Choose(new LoopChoice(ServesKeyspace: false, Number: 0));
    private readonly int _descriptor = (int)listener.SafeHandle.DangerousGetHandle();

    /// <summary>Returns false if the system refuses to watch the socket.</summary>
    public bool TryStart()
    {
        listener.Blocking = false;
        return _loop.Add(_descriptor, this);
    }

    /// <summary>Call it before the listening socket is closed.</summary>
    public void Stop() => _loop.Remove(_descriptor, this);

    public void OnEvents(uint events)
    {
        try
        {
            for (var count = 0; count < AcceptsPerRoundMax; count++)
            {
                // Accept would throw if none is waiting, which costs far more than this call.
                if (!listener.Poll(0, SelectMode.SelectRead))
                {
                    return;
                }

                AcceptLoop.Pass(listener.Accept(), accepted);
            }

            RepeatEvent();
        }
        catch (SocketException)
        {
            _ = Task.Delay(AcceptLoop.RetryDelay).ContinueWith(_ => RepeatEvent(), TaskScheduler.Default);
        }
        catch (ObjectDisposedException)
        {
            // The port was closed after the event was fetched.
        }
    }

    /// <summary>The loop is edge-triggered, but reports a waiting connection again when its registration is renewed.</summary>
    private void RepeatEvent() => _loop.Renew(_descriptor, this);
}
