using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// The number that each database's keys will have after the SWAPDBs that are still to come. A target cannot swap only some slots, so keys are written to their
/// final database at once.
/// </summary>
internal sealed class SwapDbMap
{
    private readonly Dictionary<int, int> _finalNumbers = [];
    private int _swapsLeft;

    public SwapDbMap(IEnumerable<DatabaseEvent> comingEvents)
    {
        foreach (var swap in comingEvents.Where(it => it.Command == "SWAPDB").Reverse())
        {
            Swap(swap.Databases[0], swap.Databases[1]);
            _swapsLeft++;
        }
    }

    public int this[int database] => _swapsLeft == 0 ? database : _finalNumbers.GetValueOrDefault(database, database);

    /// <summary>Records that the replay has reached a SWAPDB. Returns false if no further SWAPDB was expected.</summary>
    public bool TryPassSwap(int first, int second)
    {
        if (_swapsLeft == 0)
        {
            return false;
        }

        Swap(first, second);
        _swapsLeft--;
        return true;
    }

    private void Swap(int first, int second) => (_finalNumbers[first], _finalNumbers[second]) = (this[second], this[first]);
}
