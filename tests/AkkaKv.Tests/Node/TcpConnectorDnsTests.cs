using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

/// <summary>Tests connecting to host names that have several addresses or are slow to resolve.</summary>
public sealed class TcpConnectorDnsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task All_addresses_of_a_name_are_tried()
    {
        using var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), 10, accepted => accepted.Dispose());
        listener.Start();

        // Nothing listens at the first address.
        IPAddress[] addresses = [IPAddress.Parse("127.0.0.2"), IPAddress.Loopback];
        using var socket = await TcpConnector.ConnectToAnyAsync(addresses, listener.LocalEndPoint.Port, CancellationToken.None).WaitAsync(Patience);
        Assert.Equal(listener.LocalEndPoint, socket.RemoteEndPoint);
    }

    [Fact]
    public async Task Connecting_to_localhost_reaches_a_node_that_listens_on_one_of_its_addresses()
    {
        using var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), 10, accepted => accepted.Dispose());
        listener.Start();
        using var connected = await TcpConnector.ConnectAsync("localhost", listener.LocalEndPoint.Port).WaitAsync(Patience);
        Assert.Equal(listener.LocalEndPoint, connected.RemoteEndPoint);
    }

    [Fact]
    public async Task The_address_that_refuses_is_named_in_the_error()
    {
        int port;
        using (var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), 10, accepted => accepted.Dispose()))
        {
            port = listener.LocalEndPoint.Port;
        }

        var refused = await Assert.ThrowsAsync<ConnectException>(() => TcpConnector.ConnectAsync("localhost", port).WaitAsync(Patience));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        Assert.StartsWith($"Connection refused: localhost:{port} (", refused.Message);
    }

    [Fact]
    public void All_addresses_of_a_name_are_listened_on()
    {
        var acceptors = TcpAcceptors.Open("localhost", 0, 10, accepted => accepted.Dispose());
        try
        {
            Assert.Contains(IPAddress.Loopback, acceptors.Select(acceptor => acceptor.LocalEndPoint.Address));
            Assert.Single(acceptors.Select(acceptor => acceptor.LocalEndPoint.Port).Distinct());
        }
        finally
        {
            foreach (var acceptor in acceptors)
            {
                acceptor.Dispose();
            }
        }
    }

    [Fact]
    public async Task A_slow_lookup_continues_after_its_caller_cancels_and_the_next_caller_gets_its_result()
    {
        var (time, asked) = (new ManualTime(), 0);
        var answer = new TaskCompletionSource<IPAddress[]>();
        var lookups = new CachingDnsResolver(_ => answer.Task.ContinueWith(task => (asked++, task.Result).Result, TaskScheduler.Default), time);

        using (var gaveUp = new CancellationTokenSource())
        {
            var first = lookups.FindAsync("slow", gaveUp.Token);
            await gaveUp.CancelAsync();
            Assert.Contains("'slow'", (await Assert.ThrowsAsync<ConnectException>(() => first)).Message);
        }

        var second = lookups.FindAsync("slow", CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(5));
        answer.SetResult([IPAddress.Loopback]);
        Assert.Equal([IPAddress.Loopback], await second.WaitAsync(Patience));
        Assert.Equal([IPAddress.Loopback], await lookups.FindAsync("slow", CancellationToken.None).WaitAsync(Patience));
        Assert.Equal(1, asked);

        lookups.Forget("slow");
        await lookups.FindAsync("slow", CancellationToken.None).WaitAsync(Patience);
        Assert.Equal(2, asked);
    }

    [Fact]
    public async Task An_unknown_name_is_named_in_the_error()
    {
        var lookups = new CachingDnsResolver(_ => throw new SocketException((int)SocketError.HostNotFound), TimeProvider.System);
        var unknown = await Assert.ThrowsAsync<ConnectException>(() => lookups.FindAsync("nobody", CancellationToken.None));
        Assert.StartsWith("The address of 'nobody' is not known: ", unknown.Message);
        Assert.Equal(SocketError.HostNotFound, unknown.SocketErrorCode);
    }

    /// <summary>A clock that stands still until it is moved.</summary>
    private sealed class ManualTime : TimeProvider
    {
        private long _now = 1;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Advance(TimeSpan time) => Interlocked.Add(ref _now, time.Ticks);

        public override long GetTimestamp() => Interlocked.Read(ref _now);
    }
}
