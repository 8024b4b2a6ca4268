using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Sets;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>
/// Computes set union, intersection and difference. It uses Redis 7.0's algorithms, because the algorithm determines the encoding of a stored result.
/// </summary>
internal static class SetAlgebra
{
    /// <summary>Computes a set union by adding the members of every input set to <paramref name="result"/>.</summary>
    public static void Unite(in SetOperands sets, SetBuilder result)
    {
        for (int i = 0; i < sets.Count; i++)
        {
            if (sets.IsMissing(i))
            {
                continue;
            }

            if (result.View.Count == 0)
            {
                Copy(sets.Set(i), result);
                continue;
            }

            foreach (CollectionElement member in sets.Set(i))
            {
                result.Editor.Add(member);
            }
        }
    }

    /// <summary>For a set intersection: whether a member of the first set is also in all the other sets.</summary>
    public static bool IsCommon(in SetOperands sets, CollectionElement member)
    {
        for (int i = 1; i < sets.Count; i++)
        {
            if (!sets.AreSame(i, 0) && !sets.Set(i).Contains(member))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adds to the result what is in the first set and in none of the others.</summary>
    public static void Subtract(in SetOperands sets, SetBuilder result)
    {
        if (sets.IsMissing(0))
        {
            return;
        }

        for (int i = 1; i < sets.Count; i++)
        {
            if (sets.AreSame(i, 0))
            {
                return;
            }
        }

        // A set difference can look up each member in the other sets, or copy the first set and remove members. A lookup is faster than a removal, so its
        // estimated cost is halved.
        long byLookup = 0;
        long byRemoval = 0;
        for (int i = 0; i < sets.Count; i++)
        {
            byLookup += sets.IsMissing(i) ? 0 : sets.SizeOf(0);
            byRemoval += sets.SizeOf(i);
        }

        if (byLookup / 2 <= byRemoval)
        {
            sets.SortBySize(from: 1, descending: true);
            SubtractByLookup(sets, result);
        }
        else
        {
            SubtractByRemoval(sets, result);
        }
    }

    private static void SubtractByLookup(in SetOperands sets, SetBuilder result)
    {
        foreach (CollectionElement member in sets.Set(0))
        {
            bool isElsewhere = false;
            for (int i = 1; i < sets.Count && !isElsewhere; i++)
            {
                isElsewhere = !sets.IsMissing(i) && sets.Set(i).Contains(member);
            }

            if (!isElsewhere)
            {
                result.Editor.AddNew(member);
            }
        }
    }

    private static void SubtractByRemoval(in SetOperands sets, SetBuilder result)
    {
        Copy(sets.Set(0), result);
        for (int i = 1; i < sets.Count && result.View.Count > 0; i++)
        {
            if (sets.IsMissing(i))
            {
                continue;
            }

            foreach (CollectionElement member in sets.Set(i))
            {
                result.Editor.Remove(member);
            }
        }
    }

    private static void Copy(SetView set, SetBuilder empty)
    {
        foreach (CollectionElement member in set)
        {
            empty.Editor.AddNew(member);
        }
    }
}
