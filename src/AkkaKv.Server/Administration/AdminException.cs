namespace AkkaKv.Server.Administration;

/// <summary>An operator's command has failed; the message is for the operator.</summary>
internal sealed class AdminException(string message) : Exception(message);
