using System.Security.Cryptography;
using System.Text;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Catalog;

/// <summary>Keeps a master's function libraries equal to those of the catalog. Libraries that the catalog does not name belong to the shard.</summary>
/// <remarks>Libraries are saved and replicated with the keys, so the master makes each change as a write, and its replicas take it from the stream.</remarks>
public sealed class CatalogLibraries(CommandEngine engine)
{
    private const int WarningLevel = 3;

    /// <summary>The source of each library that the catalog names; null for a deleted one.</summary>
    private readonly SortedDictionary<string, byte[]?> _wanted = new(StringComparer.Ordinal);

    private readonly List<CatalogKey> _refused = [];

    /// <summary>The value of <see cref="FunctionLibraries.Version"/> when the libraries were last compared.</summary>
    private long _comparedVersion;

    /// <summary>Whether a library may differ from the catalog's.</summary>
    internal bool AreStale
    {
        get;
        private set
        {
            field = value;
            engine.Catalog.Refresh();
        }
    }

    /// <summary>The libraries that this master could not load.</summary>
    public IEnumerable<CatalogKey> Refused => engine.Replication.IsReplica ? [] : _refused;

    internal IEnumerable<string> Names => _wanted.Keys;

    private FunctionLibraries Functions => engine.Scripts.Functions;

    /// <summary>Records an entry of the catalog.</summary>
    internal void Set(CatalogWrite entry)
    {
        _wanted[entry.Key.Name] = entry.Value is null ? null : Encoding.Latin1.GetBytes(entry.Value);
        if (entry.IsRemoval)
        {
            _wanted.Remove(entry.Key.Name);
        }

        _refused.Remove(entry.Key);
        AreStale = true;
    }

    /// <summary>Notices libraries that a load, the stream or a slot import has replaced.</summary>
    internal void Review(bool isPromoted) =>
        AreStale = _wanted.Count > 0 && (isPromoted || (!engine.Replication.IsReplica && (AreStale || Functions.Version != _comparedVersion)));

    /// <summary>Called when the catalog decides about a key again.</summary>
    internal void OnPendingClosed(CatalogKey key) => AreStale |= key.Kind == CatalogKind.Library && !engine.Replication.IsReplica;

    /// <summary>A fingerprint of each library that this node has.</summary>
    public IEnumerable<CatalogWrite> ReadFingerprints() => Functions.All.Select(library =>
        new CatalogWrite(new CatalogKey(CatalogKind.Library, library.Name), Convert.ToHexStringLower(SHA256.HashData(library.Code))));

    internal bool Has(string name) => _wanted.ContainsKey(name);

    /// <summary>Whether this master has yet to take a change of a library, as while it may not write.</summary>
    /// <param name="function">A function, whose library alone counts if the master has it; empty for all libraries.</param>
    internal bool Lags(ReadOnlySpan<byte> function)
    {
        FunctionLibrary? own = Functions.Find(function) is { } found ? Functions.All.FirstOrDefault(library => library.Functions.Contains(found)) : null;
        return !engine.Replication.IsReplica && _wanted.Any(library => (own is null || own.Name == library.Key) && !IsPresent(library.Key, library.Value)
            && !IsPending(library.Key) && !_refused.Contains(new CatalogKey(CatalogKind.Library, library.Key)));
    }

    /// <summary>Changes the libraries that differ from the catalog's. The node must be allowed to write.</summary>
    internal void CatchUp()
    {
        // A function may have moved to another library, so a library that cannot replace its predecessor is tried again when the others are out of the way.
        List<string> refused = [.. _wanted.Keys.Where(name => !IsPending(name) && !Write(name, _wanted[name], out _))];
        _refused.Clear();
        refused.ForEach(name => Write(name, null, out _));
        foreach (string name in refused)
        {
            if (!Write(name, _wanted[name], out string? error))
            {
                _refused.Add(new CatalogKey(CatalogKind.Library, name));
                engine.Server.Log(WarningLevel, $"This shard cannot take the function library {name} from the cluster's catalog: {error}");
            }
        }

        (_comparedVersion, AreStale) = (Functions.Version, false);
    }

    private bool IsPending(string name) => engine.PendingWrites.IsOpen(new CatalogKey(CatalogKind.Library, name));

    private bool IsPresent(string name, byte[]? code) =>
        Functions.FindLibrary(name)?.Code is var present && (present == code || (present is not null && code is not null && present.SequenceEqual(code)));

    private bool Write(string name, byte[]? code, out string? error)
    {
        error = null;
        if (IsPresent(name, code))
        {
            return true;
        }

        if (code is null)
        {
            Functions.Delete(name);
            Propagate([.. "DELETE"u8], Encoding.Latin1.GetBytes(name));
        }
        else if ((error = Functions.Load(code, replace: true, out _)) is null)
        {
            Propagate([.. "LOAD"u8], [.. "REPLACE"u8], code);
        }

        return error is null;
    }

    private void Propagate(params byte[][] arguments) =>
        engine.Catalog.Propagate(Math.Max(0, engine.Effects.SelectedDatabase), [[.. "FUNCTION"u8], .. arguments]);
}
