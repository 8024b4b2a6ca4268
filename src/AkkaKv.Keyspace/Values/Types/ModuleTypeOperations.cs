using System.Text;
using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// A data type that Redis implements in a module. RDB files store the type's name and version, followed by fields that are each tagged with their kind.
/// </summary>
/// <param name="moduleName">The nine characters by which files name the type, such as <c>ReJSON-RL</c>.</param>
/// <param name="version">The version of the module type's serialization format that is written to RDB files.</param>
internal abstract class ModuleTypeOperations(string moduleName, int version) : ValueTypeOperations
{
    private readonly ulong _id = RdbModuleTypeId.Of(moduleName, version);
    private readonly byte[] _name = Encoding.ASCII.GetBytes(moduleName);

    /// <summary>The module type's name in RDB files.</summary>
    public string ModuleName => RdbModuleTypeId.NameOf(_id);

    /// <summary>The newest version of this module type's RDB format that <see cref="Load"/> can read. Values saved in a newer version are refused.</summary>
    public virtual int Version => RdbModuleTypeId.VersionOf(_id);

    /// <summary>The oldest version of the format that <see cref="Load"/> can read. Values saved in an older one are refused.</summary>
    public virtual int OldestVersion => 0;

    /// <summary>The name that TYPE returns, which is the module type's name in RDB files.</summary>
    public override ReadOnlySpan<byte> Name => _name;

    /// <summary>Whether every Redis 8 has this type, without loading a module.</summary>
    public virtual bool IsBuiltIntoRedis8 => false;

    /// <summary>Whether this is the type of the module timeseries, which a server with the other modules may lack.</summary>
    public virtual bool IsTimeSeries => false;

    /// <inheritdoc cref="LinkedKeys.TryGet"/>
    public virtual bool TryGetLinkedKey(KeyValueEntry entry, int index, out ReadOnlySpan<byte> key)
    {
        key = default;
        return false;
    }

    /// <summary>Whether this is the type of the module search, which a server with the other modules may lack.</summary>
    public virtual bool IsOfSearch => false;

    /// <summary>Redis's COPY does not support module types by default: a module must implement it itself, and most do not.</summary>
    public override bool IsCopiedByRedis => false;

    /// <summary>Redis's object type number for module values, OBJ_MODULE.</summary>
    internal sealed override uint RedisObjectType => 5;

    /// <summary>
    /// Deserializes a value of this module type from its RDB fields, and stores it under a new key. An implementation must read all the fields.
    /// </summary>
    /// <exception cref="InvalidDataException">The fields are not a value of this type.</exception>
    public abstract void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields);

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => "raw"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => false;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => false;

    /// <summary>
    /// Adds to the digest only those parts of a value that are identical on a Redis master and its replica. By default that is the whole value; a type that
    /// Redis does not replicate exactly overrides this method.
    /// </summary>
    internal virtual void DigestReplicated(KeyValueEntry entry, ref ValueDigest digest) => Digest(entry, ref digest);

    internal override bool IsExpanded(KeyValueEntry entry) => false;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
    }

    internal sealed override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output)
    {
        var position = 0L;
        var isDone = RewriteSlice(entry, ref position, output.Commands);
        while (isDone == false)
        {
            isDone = RewriteSlice(entry, ref position, output.Commands);
        }

        if (isDone is null)
        {
            output.Restore(entry);
        }
    }

    internal sealed override byte RdbTypeOf(KeyValueEntry entry) => RdbValueType.Module;

    internal sealed override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        output.Number(_id);
        SaveFields(entry, new ModuleFieldWriter(output));
        output.Number((ulong)ModuleFieldKind.End);
    }

    internal sealed override IEnumerable<SlicedString?> SaveInSlices(FlatValueSnapshot value, IRdbValueOutput output)
    {
        output.Number(_id);
        foreach (var text in SaveFieldsInSlices(value, new ModuleFieldWriter(output)))
        {
            if (text is not null)
            {
                output.Number((ulong)ModuleFieldKind.String);
            }

            yield return text;
        }

        output.Number((ulong)ModuleFieldKind.End);
    }

    /// <summary>Begins a command whose first argument is the entry's key.</summary>
    protected static void Begin(ICommandWriter commands, int argumentCount, ReadOnlySpan<byte> name, KeyValueEntry entry)
    {
        commands.Begin(argumentCount);
        commands.Argument(name);
        commands.Argument(entry.Key);
    }

    /// <summary>Writes the command that gives the key its expiry, if it has one.</summary>
    protected static void RewriteExpiry(ICommandWriter commands, KeyValueEntry entry)
    {
        if (entry.ExpireAtMs != Database.NoExpiry)
        {
            Begin(commands, 3, "PEXPIREAT"u8, entry);
            commands.Argument(entry.ExpireAtMs);
        }
    }

    /// <summary>Writes the same fields as <see cref="SaveFields"/>; see <see cref="ValueTypeOperations.SaveInSlices"/>.</summary>
    protected abstract IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields);

    /// <summary>Writes a value as the module fields of an RDB file.</summary>
    protected abstract void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields);
}
