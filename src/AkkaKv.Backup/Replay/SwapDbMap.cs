using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// Maps each database number to the number that its keys will have after the SWAPDB commands still to be replayed. The target cluster cannot apply SWAPDB to
/// only some hash slots, so keys are written directly to their final database.
/// </summary>
internal sealed class SwapDbMap
{
    private readonly Dictionary<int, int> _finalNumbers = [];
    private int _swapsLeft;

    public SwapDbMap(IEnumerable<FlushOrSwapEvent> comingEvents)
    {
        foreach (var swap in comingEvents.Where(it => it.Command == "SWAPDB").Reverse())
        {
            Swap(swap.Databases[0], swap.Databases[1]);
            _swapsLeft++;
        }
    }

    public int this[int database] => _swapsLeft == 0 ? database : _finalNumbers.GetValueOrDefault(database, database);

    /// <summary>Updates the mapping of database numbers when the log replay reaches a SWAPDB. Returns false if no further SWAPDB was expected.</summary>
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
