using System.Runtime.InteropServices;

namespace AkkaKv.Search.Indexes;

/// <summary>One value of a NUMERIC or GEO field in one document. A point's value is its geohash cell number, which a double holds exactly.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly record struct NumberEntry(double Value, int Document) : IComparable<NumberEntry>
{
    public int CompareTo(NumberEntry other) => Value < other.Value ? -1 : Value > other.Value ? 1 : Document.CompareTo(other.Document);
}
