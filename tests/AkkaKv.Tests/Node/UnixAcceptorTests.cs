using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

/// <summary>Tests the permissions of a Unix socket's file, and what happens if the file already exists.</summary>
public sealed class UnixAcceptorTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly TestDirectory _directory = new();

    private string SocketPath => Path.Combine(_directory.FullName, "akkakv.sock");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_client_is_accepted_and_the_file_is_removed_at_the_end()
    {
        var accepted = new TaskCompletionSource<Socket>();
        using (var acceptor = Open(accepted.SetResult))
        {
            acceptor.Start();
            using var client = await ConnectAsync();
            using var server = await accepted.Task.WaitAsync(Deadline);
            server.Dispose();
            Assert.True(File.Exists(SocketPath));
        }

        Assert.False(File.Exists(SocketPath));
    }

    [Fact]
    public void The_file_has_the_permissions_that_are_asked_for()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite;
        using var acceptor = new UnixAcceptor(SocketPath, mode, "", 10, _ => { });
        Assert.Equal(mode, File.GetUnixFileMode(SocketPath));
    }

    [Fact]
    public async Task The_file_of_a_process_that_has_died_is_replaced()
    {
        LeaveFileBehind();
        using var acceptor = Open(socket => socket.Dispose());
        acceptor.Start();
        using var client = await ConnectAsync();
        Assert.True(client.Connected);
    }

    [Fact]
    public async Task The_socket_file_of_a_live_listener_is_kept()
    {
        using var first = Open(socket => socket.Dispose());
        Assert.Equal($"cannot listen on {SocketPath}: another program listens there already", Assert.Throws<UnixSocketException>(() => Open(_ => { })).Message);
        using var client = await ConnectAsync();
        Assert.True(client.Connected);
    }

    [Fact]
    public void A_file_that_is_no_socket_keeps_its_content()
    {
        _directory.Write("akkakv.sock", "a letter");
        Assert.EndsWith("there is a file that is not a socket", Assert.Throws<UnixSocketException>(() => Open(_ => { })).Message);
        Assert.Equal("a letter", File.ReadAllText(SocketPath));
    }

    [Fact]
    public void An_invalid_path_gets_a_plain_error_message()
    {
        string WhyNot(string path) => Assert.Throws<UnixSocketException>(() => new UnixAcceptor(path, UnixFileMode.None, "", 10, _ => { }).Dispose()).Message;
        Assert.EndsWith($"there is no directory {_directory.FullName}/none", WhyNot(Path.Combine(_directory.FullName, "none", "a.sock")));
        Assert.EndsWith("it is a directory", WhyNot(_directory.FullName));
        Assert.Contains("the path is too long", WhyNot(Path.Combine(_directory.FullName, new string('x', 108))));
    }

    [Fact]
    public void An_unknown_group_leaves_no_socket()
    {
        Assert.Contains("no group",
            Assert.Throws<UnixSocketException>(() => new UnixAcceptor(SocketPath, UnixFileMode.None, "no-such-group", 10, _ => { }).Dispose()).Message);
        Assert.False(File.Exists(SocketPath));
    }

    private UnixAcceptor Open(Action<Socket> accepted) => new(SocketPath, UnixFileMode.None, "", 10, accepted);

    private async Task<Socket> ConnectAsync()
    {
        var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await client.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath)).WaitAsync(Deadline);
        return client;
    }

    /// <summary>
    /// Leaves a stale Unix socket file behind, as kill -9 does. .NET deletes a socket's file on close, so the file is created under another name and then
    /// renamed.
    /// </summary>
    private void LeaveFileBehind()
    {
        var made = SocketPath + ".made";
        using (var dead = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            dead.Bind(new UnixDomainSocketEndPoint(made));
            dead.Listen();
            File.Move(made, SocketPath);
        }

        Assert.True(File.Exists(SocketPath));
    }
}
