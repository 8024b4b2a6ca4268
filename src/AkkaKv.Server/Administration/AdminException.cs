namespace AkkaKv.Server.Administration;

/// <summary>What an operator has asked for cannot be done; the message is for the operator.</summary>
internal sealed class AdminException(string message) : Exception(message);
