using System.Runtime.CompilerServices;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Observers;

/// <summary>The registered instances of <see cref="IKeyObserver"/>.</summary>
internal sealed class KeyObservers
{
    private IKeyObserver[] _observers = [];
    private IKeyObserver[] _watching = [];
    private bool _needsCatchUp;

    /// <summary>Adds an observer. Observers are notified in the order in which they were added.</summary>
    public void Register(IKeyObserver observer)
    {
        _observers = [.. _observers, observer];
        Refresh();
    }

    /// <summary>Reads <see cref="IKeyObserver.IsWatching"/> of all observers again.</summary>
    public void Refresh() => _watching = Array.FindAll(_observers, static observer => observer.IsWatching);

    /// <summary>Records that an observer has work for the next <see cref="CatchUp"/>.</summary>
    public void RequestCatchUp() => _needsCatchUp = true;

    /// <summary>Lets the observers read the changed keys. Must not be called while a command is in the middle of modifying a value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void CatchUp(long nowMs)
    {
        if (_needsCatchUp)
        {
            CatchUpAll(nowMs);
        }
    }

    /// <inheritdoc cref="IKeyObserver.KeyMayHaveChanged"/>
    public void KeyMayHaveChanged(ReadOnlySpan<byte> key)
    {
        foreach (IKeyObserver observer in _observers)
        {
            observer.KeyMayHaveChanged(key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.KeyChanged"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        foreach (IKeyObserver observer in _watching)
        {
            observer.KeyChanged(by, database, key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.AllKeysChanged"/>
    public void AllKeysChanged(Database database)
    {
        foreach (IKeyObserver observer in _observers)
        {
            observer.AllKeysChanged(database);
        }
    }

    private void CatchUpAll(long nowMs)
    {
        foreach (IKeyObserver observer in _observers)
        {
            observer.CatchUp(nowMs);
        }

        _needsCatchUp = false;
    }
}
