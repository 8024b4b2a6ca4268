using System.Runtime.InteropServices;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// One value of a NUMERIC or GEO field in one document. For a GEO field, the value is the number of the coordinates' geohash cell, which a double holds
/// exactly.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly record struct NumericIndexEntry(double Value, int Document) : IComparable<NumericIndexEntry>
{
    public int CompareTo(NumericIndexEntry other) => Value < other.Value ? -1 : Value > other.Value ? 1 : Document.CompareTo(other.Document);
}
