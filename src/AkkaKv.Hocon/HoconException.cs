namespace AkkaKv.Hocon;

/// <summary>A text that is not HOCON, or a value that is not of the kind that was asked for.</summary>
/// <param name="message">For a syntax error: <c>Line 3, column 5: the problem.</c></param>
/// <param name="cause">The inner exception, if any.</param>
public sealed class HoconException(string message, Exception? cause = null) : Exception(message, cause);
