using System.Security.Cryptography;
using System.Text;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// Decides whether an entry of the catalog or a node's own files give a user or setting its value: the later change wins. For each entry the node notes
/// which values its files may have had when the entry arrived. Any other value in them is an edit, or was set on this node and saved.
/// </summary>
internal sealed class CatalogPrecedence(CatalogValues values, IEnumerable<PrecedenceNote> stored)
{
    /// <summary>How many saved values of a key are remembered. Only the last is on the disk, unless saving fails.</summary>
    private const int SavedMax = 8;

    /// <summary>
    /// The notes; an entry without one supersedes only the absence of a value. Notes are replaced, never changed, because another thread writes them.
    /// </summary>
    private readonly SortedDictionary<CatalogKey, PrecedenceNote> _notes = new(stored.DistinctBy(KeyOf).ToDictionary(KeyOf));

    /// <summary>What the node's files gave at its start, or at the last ACL LOAD.</summary>
    private readonly Dictionary<CatalogKey, string> _loaded = new(values.ReadSettings().Concat(values.ReadUsers()));
    private readonly Dictionary<CatalogKey, List<string>> _saved = [];
    private readonly HashSet<CatalogKey> _changedLocally = [];

    /// <summary>The notes to store with the catalog.</summary>
    public IEnumerable<PrecedenceNote> Notes => _notes.Values;

    /// <summary>The value that the node's files gave a key; null if none.</summary>
    public string? Loaded(CatalogKey key) => _loaded.GetValueOrDefault(key);

    /// <summary>Whether the node has a value of its own in place of an entry.</summary>
    public bool KeepsOwnValue(CatalogKey key) => _changedLocally.Contains(key) || _notes.GetValueOrDefault(key)?.KeepsOwnValue == true;

    /// <summary>What the node would have in place of an entry if no command had changed the value here; null if none has, or that is not known.</summary>
    public CatalogWrite? FindReplaced(CatalogKey key, CatalogEntry entry) =>
        !IsEdit(key) ? KeepsOwnValue(key) ? new CatalogWrite(key, entry.Value) : null
        : _changedLocally.Contains(key) && Loaded(key) is { } edited ? new CatalogWrite(key, edited)
        : null;

    /// <summary>Notices that the files no longer have the value that a command had set. Call it when they have been read.</summary>
    public void NoteEdit(CatalogKey key)
    {
        if (_notes.GetValueOrDefault(key)?.SetByCommand is { Count: > 0 } saved && !saved.Contains(Fingerprint(Loaded(key) ?? "")))
        {
            KeepOwnValue(key);
        }
    }

    /// <summary>Whether the node's files were changed after it had received an entry.</summary>
    public bool IsEditedSince(CatalogKey key, string? value) =>
        Loaded(key) is { } own && own != value && !values.IsBlankUser(key, own) && _notes.GetValueOrDefault(key)?.Superseded.Contains(Fingerprint(own)) != true
        && (value is null || own != values.AfterSaving(key, value));

    /// <summary>Lets a new entry take precedence over all that the node's files may hold.</summary>
    public void Supersede(CatalogKey key)
    {
        var saved = _saved.GetValueOrDefault(key) ?? [];
        var own = saved.Concat(saved.Select(value => values.AfterSaving(key, value))).Append(Loaded(key)).OfType<string>().Select(Fingerprint).Distinct();
        Forget(key);
        if (new PrecedenceNote { Kind = (int)key.Kind, Name = key.Name, Superseded = { own } } is { Superseded.Count: > 0 } note)
        {
            _notes[key] = note;
        }
    }

    /// <summary>Lets the node's files take precedence until the entry changes, even if an edit is taken back.</summary>
    public void KeepOwnValue(CatalogKey key) => _notes[key] = new PrecedenceNote { Kind = (int)key.Kind, Name = key.Name, KeepsOwnValue = true };

    /// <summary>Forgets an entry that the catalog no longer has.</summary>
    public void Forget(CatalogKey key)
    {
        _notes.Remove(key);
        _changedLocally.Remove(key);
    }

    /// <summary>Forgets the deletion of a user, unless the node's files may still have that user.</summary>
    public void ForgetDeletion(CatalogKey key)
    {
        var note = _notes.GetValueOrDefault(key);
        Forget(key);
        if (note is { Superseded.Count: > 0 })
        {
            _notes[key] = new PrecedenceNote(note) { IsForgottenDeletion = true };
        }
    }

    /// <summary>The users in the node's files whose deletion the catalog has forgotten. Call it when the files have been read.</summary>
    public List<CatalogKey> FindDeletedUsers()
    {
        var byPresence = _notes.Values.Where(note => note.IsForgottenDeletion)
            .ToLookup(note => Loaded(KeyOf(note)) is { } own && note.Superseded.Contains(Fingerprint(own)), KeyOf);
        foreach (var key in byPresence[false])
        {
            _notes.Remove(key);
        }

        return [.. byPresence[true]];
    }

    /// <summary>Records that a client has changed an entry's value on this node alone. That lasts beyond a restart only if it is saved.</summary>
    public void OnChangedLocally(CatalogKey key) => _changedLocally.Add(key);

    /// <summary>Records that such a change was taken back.</summary>
    public void OnUndone(CatalogKey key) => _changedLocally.Remove(key);

    /// <summary>Records values that are about to be written to the node's files. Returns whether a note has changed.</summary>
    public bool OnSaving(Dictionary<CatalogKey, string> present, bool areUsers)
    {
        foreach (var (key, value) in present)
        {
            if (value != Loaded(key) && _saved.GetValueOrDefault(key)?[^1] != value)
            {
                _saved[key] = [.. (_saved.GetValueOrDefault(key) ?? []).TakeLast(SavedMax - 1), value];
            }
        }

        var own = _changedLocally.Where(key => IsUser(key) == areUsers).ToList();
        foreach (var key in own.Where(key => !IsEdit(key)))
        {
            var value = present.GetValueOrDefault(key);
            KeepOwnValue(key);
            _notes[key].SetByCommand.Add([Fingerprint(value ?? ""), Fingerprint(value is null ? "" : values.AfterSaving(key, value))]);
        }

        _changedLocally.ExceptWith(own);
        var createdAgain = present.Keys.Where(key => _notes.GetValueOrDefault(key)?.IsForgottenDeletion == true).ToList();
        createdAgain.ForEach(Forget);
        return own.Count + createdAgain.Count > 0;
    }

    /// <summary>Records the users of an ACL file that is being loaded.</summary>
    public void OnUsersLoaded(IReadOnlyDictionary<CatalogKey, string> users)
    {
        _changedLocally.RemoveWhere(IsUser);

        // If the file does not name the default user, the next start gives it what the last one did.
        foreach (var key in _loaded.Keys.Where(key => IsUser(key) && key.Name != "default").ToList())
        {
            _loaded.Remove(key);
        }

        foreach (var (key, value) in users)
        {
            _loaded[key] = value;
        }
    }

    /// <summary>Whether a key describes a user.</summary>
    public static bool IsUser(CatalogKey key) => key.Kind is CatalogKind.User or CatalogKind.Passwords;

    private bool IsEdit(CatalogKey key) => _notes.GetValueOrDefault(key) is { KeepsOwnValue: true, SetByCommand.Count: 0 };

    private static CatalogKey KeyOf(PrecedenceNote note) => new((CatalogKind)note.Kind, note.Name);

    private static ulong Fingerprint(string value) =>
        System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(value)));
}
