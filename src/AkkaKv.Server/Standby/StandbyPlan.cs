using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Standby;

/// <summary>How the machines reach the other cluster of their pair. It is not a record, because a record's ToString would print the password.</summary>
internal sealed class StandbyPlan
{
    /// <summary>The address that the operator has given, and those of the other cluster's further machines.</summary>
    public string[] Addresses { get; set; } = [];

    public string? User { get; init; }

    public string? Password { get; init; }

    public bool IsTls { get; init; }

    public string? CaFile { get; init; }

    public string? CertFile { get; init; }

    public string? KeyFile { get; init; }

    /// <summary>Parses a plan; null if the text is none.</summary>
    public static StandbyPlan? TryRead(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, StandbyPlanJsonContext.Default.StandbyPlan);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The plan as one line of JSON.</summary>
    public string Write() => JsonSerializer.Serialize(this, StandbyPlanJsonContext.Default.StandbyPlan);

    public ServerConnectionOptions CreateAccess(string address)
    {
        try
        {
            return new ServerConnectionOptions
            {
                Address = HostPort.TryParse(address, out var parsed) ? parsed : throw new BackupException(BackupFailureKind.Usage, $"{address} is no address"),
                User = User ?? "",
                Password = Password ?? "",
                Tls = TlsOptions.CreateContext(new TlsSettings { CaFile = CaFile ?? "", CertFile = CertFile ?? "", KeyFile = KeyFile ?? "" }, IsTls),
            };
        }
        catch (TlsConfigurationException failure)
        {
            throw new BackupException(BackupFailureKind.Usage, $"--{failure.Setting}: {failure.Message}");
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(StandbyPlan))]
internal sealed partial class StandbyPlanJsonContext : JsonSerializerContext;
