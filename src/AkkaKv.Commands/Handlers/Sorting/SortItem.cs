namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>An element to sort.</summary>
/// <param name="Text">The bytes of the element to sort.</param>
/// <param name="Score">The element's weight in a numeric sort.</param>
/// <param name="Weight">The element's weight in a sort with ALPHA and BY; missing if the lookup found nothing.</param>
internal readonly record struct SortItem(SortBufferSlice Text, double Score, SortBufferSlice Weight);
