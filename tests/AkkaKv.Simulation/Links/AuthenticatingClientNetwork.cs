using System.Buffers;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Links;

/// <summary>
/// Logs in on each connection as client libraries do: nothing else is sent until AUTH has succeeded, and a failed AUTH counts as a failed connect.
/// </summary>
internal sealed class AuthenticatingClientNetwork(IClientNetwork network, Func<string?> getPassword) : IClientNetwork
{
    public IClientSocket Connect(string host, int port, Action<byte[]> received, Action<bool> closed) =>
        getPassword() is { } password
            ? new AuthenticatingClientSocket(network, (host, port), password, received, closed)
            : network.Connect(host, port, received, closed);

    private sealed class AuthenticatingClientSocket : IClientSocket
    {
        private readonly (string Host, int Port) _address;
        private readonly Action<byte[]> _received;
        private readonly Action<bool> _closed;
        private readonly IClientSocket _socket;
        private readonly ArrayBufferWriter<byte> _unsent = new();
        private string _reply = "";

        public AuthenticatingClientSocket(
            IClientNetwork network, (string Host, int Port) address, string password, Action<byte[]> received, Action<bool> closed)
        {
            (_address, _received, _closed) = (address, received, closed);
            _socket = network.Connect(address.Host, address.Port, Receive, _ => closed(IsLoggedIn));
            var login = new ArrayBufferWriter<byte>();
            RequestWriter.Write(login, ["AUTH", password]);
            _socket.Send(login.WrittenSpan);
        }

        public bool IsReset => _socket.IsReset;

        private bool IsLoggedIn => _reply == "+OK\r\n";

        public void Send(ReadOnlySpan<byte> bytes)
        {
            if (IsLoggedIn)
            {
                _socket.Send(bytes);
            }
            else
            {
                _unsent.Write(bytes);
            }
        }

        public void Close() => _socket.Close();

        private void Receive(byte[] bytes)
        {
            if (IsLoggedIn)
            {
                _received(bytes);
                return;
            }
            _reply += Encoding.UTF8.GetString(bytes);
            if (IsLoggedIn)
            {
                _socket.Send(_unsent.WrittenSpan);
            }
            else if (_reply.EndsWith('\n'))
            {
                if (!_reply.StartsWith('-') || !ReplyClassifier.IsRefusal(_reply[1..]))
                {
                    throw new InvariantViolation("errors", $"{_address.Host}:{_address.Port} answered the right password with {_reply.TrimEnd()}");
                }

                _socket.Close();
                _closed(false);
            }
        }
    }
}
