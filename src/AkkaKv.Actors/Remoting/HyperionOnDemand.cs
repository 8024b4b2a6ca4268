using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Hyperion for the administrative messages listed in <c>allowed-types</c>; any other message without its own serializer is refused. It also replaces Akka's
/// JSON serializer, which would read type names from the wire. Hyperion is created at the first message, because that costs a third of an actor system's start
/// time.
/// </summary>
/// <remarks>
/// This serializer declares a string manifest, although it ignores manifests. Without that declaration, Akka would load the type that a received manifest
/// names.
/// </remarks>
public sealed class HyperionOnDemand : SerializerWithStringManifest
{
    /// <summary>Hyperion's serializer id.</summary>
    private const int HyperionId = -5;

    private const string SettingsPath = "akka.actor.serialization-settings.hyperion";

    private readonly Func<Config> _settings;

    /// <summary>Called by the actor system if the configuration has no settings section for this serializer.</summary>
    public HyperionOnDemand(ExtendedActorSystem system)
        : this(system, Config.Empty)
    {
    }

    /// <summary>
    /// Called by the actor system with the settings section named after the serializer. Hyperion's own section takes precedence, because the section passed
    /// when this class is registered as the <c>json</c> serializer lists no allowed types.
    /// </summary>
    public HyperionOnDemand(ExtendedActorSystem system, Config settings)
        : base(system) => _settings = () => system.Settings.Config.GetConfig(SettingsPath)?.WithFallback(settings) ?? settings;

    /// <inheritdoc/>
    public override int Identifier => HyperionId;

    /// <remarks>
    /// The message validator is created on first use, but not through <see cref="Lazy{T}"/>, which would load Hyperion's assemblies at startup. Two threads may
    /// each create one, which is harmless.
    /// </remarks>
    private HyperionPayloadValidator Guard => field ??= CreateGuard(_settings());

    private HyperionSerializer Hyperion => field ??= new HyperionSerializer(system, HyperionSerializerSettings.Create(_settings()).WithTypeFilter(Guard));

    /// <inheritdoc/>
    public override string Manifest(object o) => "";

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) =>
        Guard.Lists(obj.GetType())
            ? Hyperion.ToBinary(obj)
            : throw new SerializationException($"{obj.GetType()} has no serializer, and is not in {SettingsPath}.allowed-types");

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        Guard.Check(bytes);
        return Hyperion.FromBinary(bytes, typeof(object));
    }

    /// <summary>
    /// Creates the guard that validates incoming Hyperion messages, and rejects unsafe settings. An empty allowed-types list would allow every type, and
    /// preserve-object-references or version-tolerance would change the wire format to one that the guard cannot check.
    /// </summary>
    private static HyperionPayloadValidator CreateGuard(Config settings) =>
        settings.GetStringList("allowed-types", []) is { Count: > 0 } names && settings.GetBoolean("disallow-unsafe-type")
        && !settings.GetBoolean("preserve-object-references", true) && !settings.GetBoolean("version-tolerance", true)
            ? new HyperionPayloadValidator(
                names.Select(name => Type.GetType(name) ?? throw new SerializationException($"{SettingsPath}.allowed-types: there is no type {name}")))
            : throw new SerializationException(
                $"{SettingsPath} must list allowed-types, with disallow-unsafe-type on, and preserve-object-references and version-tolerance off; "
                    + $"until then no message passes through Hyperion");
}
