using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>Asks one server of any kind for its <see cref="NodeClusterReport"/>.</summary>
internal sealed class NodeClusterReportReader(JobEventLoop loop, ServerConnectionOptions access, HostPort address)
{
    private ServerConnectionOptions? _login;

    /// <summary>Whether the probed server may be a sentinel. A sentinel can require different credentials from the data nodes, or none.</summary>
    public bool MayBeSentinel { get; init; }

    /// <summary>Reads host:port as Redis prints it, with or without brackets around an IPv6 address.</summary>
    public static HostPort ReadAddress(string text)
    {
        var colon = Math.Max(0, text.LastIndexOf(':'));
        return new HostPort(text[..colon].Trim('[', ']'), (int)ParsedInfoReply.NumberOf(text[colon..].TrimStart(':')));
    }

    /// <param name="masterName">The name of the master to ask a sentinel for; empty: all masters.</param>
    /// <param name="stop">Cancels the wait for the server's answer.</param>
    public async Task<NodeClusterReport> AskAsync(string masterName, CancellationToken stop)
    {
        BackupException? refusal = null;
        foreach (var login in ListLogins().DistinctBy(login => (login.User, login.Password, login.ReadPasswords)))
        {
            try
            {
                using var connection = await ServerConnection.OpenAsync(loop, login, address, stop);
                var server = await connection.RequireAsync(["INFO", "server"], stop);
                var view = new NodeClusterReport(address, new ParsedInfoReply(server.Text));
                _login = view.IsSentinel ? login : access;
                if (view.IsSentinel)
                {
                    return await SentinelDiscoveryClient.AskAsync(connection, view, masterName, stop);
                }

                if (login != access)
                {
                    continue;
                }

                var replication = await connection.RequireAsync(["INFO", "replication"], stop);
                return await AskDataNodeAsync(connection, view with { Info = new ParsedInfoReply($"{server.Text}\r\n{replication.Text}") }, stop);
            }
            catch (BackupException e) when (e.Failure is BackupFailureKind.Denied or BackupFailureKind.Other)
            {
                refusal ??= e;
            }
        }

        throw refusal ?? new BackupException(BackupFailureKind.Unreachable, $"{address} is no longer a sentinel");
    }

    private static IEnumerable<HostPort> ListReplicationPeers(ParsedInfoReply info)
    {
        if (info["master_host"].Length > 0)
        {
            yield return info.Address("master_host", "master_port");
        }

        for (var index = 0; info[$"slave{index}"] is { Length: > 0 } line; index++)
        {
            var parts = ParsedInfoReply.Parts(line);
            yield return ReadAddress($"{parts.GetValueOrDefault("ip")}:{parts.GetValueOrDefault("port")}");
        }
    }

    private static int? ListenerPort(ParsedInfoReply info, string kind) => info.Lines
        .Where(line => line.Name.StartsWith("listener", StringComparison.Ordinal) && line.Value.StartsWith($"name={kind},", StringComparison.Ordinal))
        .Select(line => (int?)ParsedInfoReply.NumberOf(line.Value[(line.Value.LastIndexOf('=') + 1)..]))
        .FirstOrDefault();

    private static SlotSet ReadSlots(string text) =>
        SlotSet.TryParse(text, out var slots) ? slots : throw new BackupException(BackupFailureKind.Other, $"A server has listed invalid slots: {text}");

    private static async Task<NodeClusterReport> AskAkkaKvAsync(ServerConnection connection, NodeClusterReport view, CancellationToken stop)
    {
        var reply = await connection.CallAsync(["CHECKPOINT", "NODES"], stop);
        if (reply.IsError && reply.Text.StartsWith("ERR unknown", StringComparison.Ordinal))
        {
            // Older AkkaKv releases lack CHECKPOINT NODES. Send CLIENT ROUTED 0 instead to learn whether the server is a router: routers and data nodes refuse
            // it with different errors. The masters behind such a router are found later, through the replicas that INFO lists.
            return view with { IsRouter = (await connection.CallAsync(["CLIENT", "ROUTED", "0"], stop)).Text.Contains("router", StringComparison.Ordinal) };
        }

        if (reply.Items is not [var isRouted, var shardName, var mapVersion, var masters, var nodes, ..])
        {
            throw connection.Refusal("CHECKPOINT NODES", reply.Text);
        }

        return view with
        {
            HasCheckpoints = true,
            IsRouter = isRouted.Integer == 1,
            ShardName = shardName.Text,
            MapVersion = mapVersion.Integer,
            Masters = [.. masters.Items.Where(row => row.Items.Count >= 4)
                .Select(row => new ReportedShardMaster(row[0].Text, ReadAddress(row[1].Text), row[2].Integer, ReadSlots(row[3].Text)))],
            Peers = [.. nodes.Items.Select(node => ReadAddress(node.Text))],
        };
    }

    /// <summary>
    /// Parses CLUSTER NODES, whose lines are: id, address@bus, flags, master's id, ping, pong, epoch, link, slots. Redis names the TLS ports to a client that
    /// uses TLS.
    /// </summary>
    private static NodeClusterReport ReadClusterNodes(NodeClusterReport view, string text)
    {
        var rows = text.Split('\n').Select(line => line.TrimEnd().Split(' ')).Where(row => row.Length >= 8 && !Has(row, "handshake")).ToList();
        var replicas = rows.ToLookup(row => row[3], row => row[0]);
        return view with
        {
            NodeId = rows.Find(row => Has(row, "myself"))?[0] ?? "",
            Peers = [.. rows.Select(AddressOf)],
            Masters =
            [
                .. rows.Where(row => Has(row, "master") && (row.Length > 8 || !Has(row, "fail")))
                    .Select(row =>
                        new ReportedShardMaster(row[0], AddressOf(row), (long)ParsedInfoReply.NumberOf(row[6]),
                            SlotsOf(row)) { ReplicaIds = [.. replicas[row[0]]] }),
            ],
        };

        static bool Has(string[] row, string flag) => row[2].Split(',').Contains(flag);

        static SlotSet SlotsOf(string[] row) => ReadSlots(string.Join(',', row.Skip(8).Where(slots => !slots.StartsWith('['))));

        HostPort AddressOf(string[] row) => Has(row, "myself") ? view.Address : ReadAddress(row[1].Split('@')[0]);
    }

    private IEnumerable<ServerConnectionOptions> ListLogins()
    {
        yield return _login ?? access;
        yield return access;
        if (!MayBeSentinel)
        {
            yield break;
        }

        var (password,
            read) = access.SentinelPassword.Length > 0 ? (access.SentinelPassword, access.ReadSentinelPasswords) : (access.Password, access.ReadPasswords);
        yield return new ServerConnectionOptions { Address = address, Tls = access.Tls, Password = password, ReadPasswords = read };
        yield return new ServerConnectionOptions { Address = address, Tls = access.Tls, User = access.User, Password = password, ReadPasswords = read };
        yield return new ServerConnectionOptions { Address = address, Tls = access.Tls };
    }

    private async Task<NodeClusterReport> AskDataNodeAsync(ServerConnection connection, NodeClusterReport view, CancellationToken stop)
    {
        if (view.Info["akkakv_version"].Length > 0)
        {
            view = await AskAkkaKvAsync(connection, view, stop);
        }

        if (view is { IsRouter: true, HasCheckpoints: true } && address == access.Address && access.Routers is null
            && (await connection.CallAsync(OperatorRequest.Probe, stop)).Text == OperatorRequest.ProbeReply)
        {
            access.Routers ??= new MachineRouters(address);
        }

        if (view is { IsSharded: true, HasCheckpoints: false })
        {
            return ReadClusterNodes(view, (await connection.RequireAsync(["CLUSTER", "NODES"], stop)).Text);
        }

        // A node lists its peers by the port that the nodes use among themselves, plain or TLS, which may not be the kind that the backup needs. Translate it
        // with this node's own listening ports, assuming that all nodes use the same two ports.
        var (plain, secure) = (ListenerPort(view.Info, "tcp"), ListenerPort(view.Info, "tls"));
        var (wanted, unwanted) = access.Tls is null ? (plain, secure) : (secure, plain);
        return view with
        {
            Masters = [.. view.Masters.Select(master => master with { Address = Translate(master.Address) })],
            Peers = [.. view.Peers.Concat(ListReplicationPeers(view.Info)).Select(Translate)],
        };

        HostPort Translate(HostPort named) => named.Port == unwanted && wanted > 0 ? named with { Port = wanted.Value } : named;
    }
}
