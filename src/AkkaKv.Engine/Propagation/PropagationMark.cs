namespace AkkaKv.Engine.Propagation;

/// <summary>The bytes and commands that a group had collected at some point, and the count of all changes then.</summary>
internal readonly record struct PropagationMark(long Length, int Count, long Changes);
