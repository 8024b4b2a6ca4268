namespace AkkaKv.Slots;

/// <summary>Keys that requests use together, as the <see cref="KeyGroupFinder"/> has found them.</summary>
/// <param name="Prefixes">The prefixes that cover the keys.</param>
/// <param name="HasChangingKeys">Whether some keys differ from request to request, as those of jobs do.</param>
public sealed record KeyGroup(string[] Prefixes, bool HasChangingKeys);
