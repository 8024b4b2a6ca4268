using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Writes and reads a <see cref="ClusterStatus"/>.</summary>
public static class StatusJson
{
    private static readonly StatusJsonContext Types = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { Words<HealthLevel>(), Words<ProblemSeverity>(), Words<ProcessState>() },
    });

    /// <summary>Serialises the status as one line of JSON.</summary>
    public static string Write(ClusterStatus status) => JsonSerializer.Serialize(status, Types.ClusterStatus);

    /// <summary>Parses a JSON status document; null if the text is not a status document.</summary>
    public static ClusterStatus? TryRead(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, Types.ClusterStatus);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Calls machines that have moved by their present addresses, in all fields, sentences and commands.</summary>
    public static ClusterStatus WithPresentAddresses(ClusterStatus status, AddressBook addresses) =>
        !addresses.IsEmpty && TryRead(addresses.Translate(Write(status))) is { } translated
            ? translated with { Backup = translated.Backup is { } backup ? backup with { View = status.Backup?.View } : null }
            : status;

    private static JsonStringEnumConverter<T> Words<T>()
        where T : struct, Enum => new(JsonNamingPolicy.SnakeCaseLower, allowIntegerValues: false);
}

[JsonSerializable(typeof(ClusterStatus), GenerationMode = JsonSourceGenerationMode.Metadata)]
internal sealed partial class StatusJsonContext : JsonSerializerContext;
