using System.Globalization;
using System.Text;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>The client ids that one server has reported in a session. The two servers number clients differently, so both are translated.</summary>
internal sealed class ClientIdTranslator
{
    private const long Unknown = 999_999_999;

    private readonly Dictionary<int, long> _latest = [];
    private readonly Dictionary<long, int> _clients = [];

    public IEnumerable<long> All => _clients.Keys;

    public void Note(int client, DifferentialTestCommand? request, RespFrame reply)
    {
        if (request?.ToString() == "CLIENT ID" && reply.Bytes[0] == ':')
        {
            _latest[client] = reply.Value.Integer;
            _clients[reply.Value.Integer] = client;
        }
    }

    /// <summary>
    /// Returns the request with the placeholders <c>@0</c>, <c>@1</c> and so on replaced by the client ids that this server gave to those test clients.
    /// </summary>
    public DifferentialTestCommand Fill(DifferentialTestCommand request) =>
        request.Name != "CLIENT" ? request : new DifferentialTestCommand([.. request.Arguments.Select(argument => argument is [(byte)'@', var digit]
        ? Encoding.ASCII.GetBytes(_latest.GetValueOrDefault(digit - '0', Unknown).ToString(CultureInfo.InvariantCulture))
        : argument)]);

    public string NameOf(long id) => _clients.TryGetValue(id, out int client) ? $"@{client}" : id.ToString(CultureInfo.InvariantCulture);
}
