using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Administration;

/// <summary>An operator's command has failed; the message is for the operator.</summary>
internal sealed class AdminException(string message) : Exception(message)
{
    /// <summary>Whether a node, a router or a master could not be reached, which may pass.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Describes an error reply.</summary>
    public static AdminException OfReply(HostPort server, string error) => error.Split(' ')[0] switch
    {
        "NOAUTH" => new($"{server}: {error} Put the password into the variable {ServerAddress.PasswordVariable}."),
        _ when error.EndsWith("cluster support disabled", StringComparison.Ordinal) =>
            new($"{server}: {error}. Give the address of a data node of a cluster with shards."),
        var code => new($"{server}: {error}") { IsTransient = code is "TRYAGAIN" or "READONLY" or "UNKNOWNOUTCOME" },
    };

    /// <summary>Describes an exception for which <see cref="TcpConnector.IsFailure"/> holds.</summary>
    public static AdminException OfConnection(HostPort server, Exception failure, TimeSpan timeout) => new(failure switch
    {
        ConnectException => failure.Message,
        OperationCanceledException => $"{server}: no answer within {timeout.TotalSeconds:0} s",
        _ => $"{server}: {failure.Message}",
    })
    { IsTransient = true };
}
